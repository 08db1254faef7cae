%% Resolves a node's host part as plain Erlang would, but tells a silent name server from a negative
%% answer, and remembers answers. Runs in the process that connects, and may wait.
-module(epmesh_host_name).

-export([resolve/4, at_peer/1]).

-import(epmesh_resolver, [await/1, await/3]).
-import(epmesh_times, [ms/1, now_ms/0]).

%% The C library reports a refused query and a silent name server alike, but it waits at least this
%% long for an answer.
-define(SHORTEST_TIMEOUT_MS, 1000).

-type family() :: inet | inet6.
-type addresses() :: [inet:ip_address()].

%% Returns the resolver's answer, which is [] if it denies the name or refuses the query. If the
%% resolver is late, returns the earlier answer. Without one, waits as long as Patience says.
%%
%% An earlier address in OfHost stays behind the new ones, until the name resolves to another.
-spec resolve(Host :: binary(), family(), OfHost :: addresses(), short | long | required) ->
    {ok | earlier, addresses()} | silent.
resolve(Host, Family, OfHost, Patience) ->
    Ask = fun() ->
        {_, Query} = spawn_monitor(fun() -> exit(ask(Host, Family, OfHost)) end),
        Answer =
            case await(Query, ms(resolve_local), late) of
                late -> late(Query, Host, earlier(Host, Family), Patience);
                InTime -> InTime
            end,
        true = demonitor(Query, [flush]),
        Answer
    end,
    Result =
        case Patience =:= required andalso earlier(Host, Family) =:= silent of
            true -> Ask();
            false -> epmesh_resolver:unless_slow(Host, infinity, Ask)
        end,
    case Result of
        {ok, Addresses} -> {ok, Addresses};
        _NoAnswer -> earlier(Host, Family)
    end.

late(Query, _Host, silent, long) ->
    await(Query, ms(resolve), {error, timeout});
%% Distribution ends the attempt before the resolver gives up, so the warning cannot wait for that.
late(Query, Host, silent, required) ->
    case await(Query, ms(resolve), late) of
        late ->
            ok = warn(Host),
            await(Query);
        {error, _} = Failed ->
            ok = warn(Host),
            Failed;
        Answer ->
            Answer
    end;
late(_Query, _Host, _Earlier, _Patience) ->
    {error, timeout}.

warn(Host) ->
    IsNode = not epmesh_situation:is_tool(),
    case IsNode andalso epmesh_shared_state:is_first_warning({late, Host}) of
        true ->
            logger:warning(
                "epmesh: the name server does not answer for ~ts, whose host is in several "
                "networks. Connections to its nodes fail until it answers. To do without it, set "
                "advertise on that host, or put the name into /etc/hosts.",
                [Host]
            );
        false ->
            ok
    end.

earlier(Host, Family) ->
    case epmesh_shared_state:host_addresses(Host, Family) of
        undefined ->
            case at_peer(Host) of
                required -> silent;
                AtPeer -> AtPeer
            end;
        Addresses ->
            {earlier, Addresses}
    end.

%% The last answer that the peer has had, which it keeps through its restarts. `required` means
%% that it has had none, and that its host is in a second network with Host.
-spec at_peer(Host :: binary()) -> {earlier, addresses()} | required | silent.
at_peer(Host) ->
    IsUp = epmesh_shared_state:outage() =:= undefined,
    case IsUp andalso epmesh_session:request({resolved_host, Host}, ms(current_port)) of
        {ok, {resolved_host, Addresses, _}} when is_list(Addresses) -> {earlier, Addresses};
        {ok, {resolved_host, undefined, true}} -> required;
        _NoAnswer -> silent
    end.

ask(Host, Family, OfHost) ->
    Query = fun() -> query(binary_to_list(Host), Family) end,
    case epmesh_resolver:within(ms(resolve_required), Query) of
        {ok, Addresses} ->
            Before = epmesh_shared_state:host_addresses(Host, Family),
            Kept = [It || is_list(Before), It <- Before, is_kept(It, Addresses, OfHost)],
            ok = epmesh_shared_state:set_host_addresses(Host, Family, Addresses ++ Kept),
            {ok, Addresses};
        {error, _} ->
            {error, timeout}
    end.

is_kept(_Earlier, _Answer = [], _OfHost) ->
    true;
is_kept(Earlier, Answer, OfHost) ->
    lists:member(Earlier, OfHost) andalso [It || It <- Answer, lists:member(It, OfHost)] =:= [].

%% inet:getaddrs/2 would return nxdomain for every failure.
query(Name, Family) ->
    case inet:parse_strict_address(Name) of
        {ok, Address} -> {ok, [Address]};
        {error, einval} -> query(inet_db:res_option(lookup), Name, Family, {ok, []})
    end.

query([], _Name, _Family, Failure) ->
    Failure;
query([Method | Others], Name, Family, Failure) ->
    Began = now_ms(),
    case by_method(Method, Name, Family) of
        {ok, {hostent, _Name, _Aliases, _Family, _Length, Addresses}} ->
            {ok, Addresses};
        {error, Reason} ->
            IsSilent =
                lists:member(Reason, [try_again, timeout]) andalso
                    now_ms() - Began >= ?SHORTEST_TIMEOUT_MS,
            query(Others, Name, Family, hd([{error, timeout} || IsSilent] ++ [Failure]))
    end.

%% The peer's hosts file only repeats what the mesh says.
by_method(file, Name, Family) ->
    IsInInetrc = fun() ->
        lists:member(Name, [It || {host, _, Names} <- inet:get_rc(), It <- Names])
    end,
    case is_of_peer(inet_db:res_option(hosts_file)) andalso not IsInInetrc() of
        true -> {error, nxdomain};
        false -> inet_hosts:gethostbyname(Name, Family)
    end;
by_method(dns, Name, Family) ->
    inet_res:gethostbyname(Name, Family);
by_method(string, _Name, _Family) ->
    {error, nxdomain};
by_method(_Native, Name, Family) ->
    inet_gethost_native:gethostbyname(Name, Family).

is_of_peer(HostsFile) ->
    Header = <<"# Hosts of the mesh">>,
    is_list(HostsFile) andalso
        epmesh_this_host:first_bytes(HostsFile, byte_size(Header)) =:= Header.
