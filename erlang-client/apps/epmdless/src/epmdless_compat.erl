%% The functions that this library needs and the client of version 0.6.0 lacks. A release that
%% bundles the library may be started with the client of an older package on its code path. The
%% other modules call only functions that every version of the client has.
-module(epmdless_compat).

-export([resolve/2, probe/2, is_loopback/1, is_first_warning/1]).

-import(epmesh_times, [ms/1]).

%% Resolves a host name, and waits as long as a name server may need.
-spec resolve(epmdless_mappings:host(), inet | inet6) -> {ok, inet:ip_address()} | {error, term()}.
resolve(Host, Family) ->
    case is_old_client() of
        true -> inet:getaddr(Host, Family);
        false -> epmesh_resolver:address(Host, Family, ms(resolve_required))
    end.

%% Finds out whether a port accepts connections.
-spec probe(inet:ip_address(), inet:port_number()) -> open | closed | silent.
probe(Address, Port) ->
    case is_old_client() of
        true -> connect(Address, Port);
        false -> epmesh_direct:probe(Address, Port)
    end.

connect(Address, Port) ->
    case gen_tcp:connect(Address, Port, [{active, false}], ms(probe)) of
        {ok, Socket} ->
            ok = gen_tcp:close(Socket),
            open;
        {error, timeout} ->
            silent;
        {error, _} ->
            closed
    end.

-spec is_loopback(inet:ip_address()) -> boolean().
is_loopback(Address) ->
    case is_old_client() of
        true -> element(1, Address) =:= 127 orelse Address =:= {0, 0, 0, 0, 0, 0, 0, 1};
        false -> epmesh_direct:is_loopback(Address)
    end.

%% Returns true only the first time for a Subject.
-spec is_first_warning(Subject :: term()) -> boolean().
is_first_warning(Subject) ->
    case is_old_client() of
        true -> is_first({?MODULE, Subject});
        false -> epmesh_shared_state:is_first_warning(Subject)
    end.

is_first(Key) ->
    persistent_term:get(Key, true) andalso persistent_term:put(Key, false) =:= ok.

%% Asks a module that every version has. A module that only newer versions have might be found in
%% the release's own copy of the client, further back on the code path.
is_old_client() ->
    not lists:member({default, 1}, epmesh_times:module_info(exports)).
