%% Tells the operator of a host without a peer that its node cannot connect to containers that only
%% a relay reaches. A peer (the epmesh daemon) relays only for the hosts in its register-allow.
%%
%% A container's address may also be routed, so the problem is reported only if it does not answer.
-module(epmesh_container_warning).

-export([check/2, run/2]).

-import(epmesh_times, [ms/1]).

%% Called when distribution dials a node directly. The check runs in the background.
-spec check(epmesh_codec:raw(), inet:ip_address()) -> ok.
check(Record, Address) ->
    case is_member_without_peer() andalso whereis(?MODULE) =:= undefined of
        true ->
            _ = spawn(?MODULE, run, [epmesh_entry_codec:node_info(Record), Address]),
            ok;
        false ->
            ok
    end.

is_member_without_peer() ->
    epmesh_situation:fact(has_own_epmd) andalso not epmesh_shared_state:may_register() andalso
        epmesh_self:listener() =/= undefined andalso not epmesh_situation:is_tool().

%% The problem stays reported for as long as this process lives.
-spec run(epmesh:entry(), inet:ip_address()) -> ok.
run(#{node := Node} = Entry, Address) ->
    %% Leave the caller's application, which kills its processes when it stops.
    true = group_leader(whereis(init), self()),
    case is_unreachable_container(Entry, Address) andalso is_only_reporter() of
        true ->
            ok = report(Node),
            await_end(Node);
        false ->
            ok
    end.

is_unreachable_container(#{peer := Owner, may_ask := true, port := Port}, Address) when
    is_binary(Owner)
->
    epmesh_direct:probe(Address, Port) =/= open andalso
        is_behind_relay(Address, epmesh_directory:peer(Owner));
is_unreachable_container(_Entry, _Address) ->
    false.

is_behind_relay(Address, {ok, #{has_relay := true} = Peer}) ->
    not epmesh_entry_codec:has_address(Peer, Address);
is_behind_relay(_Address, _NoRelayOrUnknown) ->
    false.

is_only_reporter() ->
    try
        register(?MODULE, self())
    catch
        error:badarg -> false
    end.

%% The peer accepts only this cause from a node that may not register, and words it itself.
report(Node) ->
    logger:warning(
        "epmesh: this node cannot connect to ~ts, which is in a container behind a relay, so "
        "global may disconnect other nodes. On each peer in EPMESH_PEER, add this host's address "
        "to register-allow, and set relay = module.",
        [Node]
    ),
    epmesh_name_status:set_problems(self(), [{register_allow, <<>>, <<>>}]).

await_end(Node) ->
    timer:sleep(ms(name_check)),
    case is_member_without_peer() andalso epmesh_names:endpoint(Node) =/= undefined of
        true -> await_end(Node);
        false -> ok
    end.
