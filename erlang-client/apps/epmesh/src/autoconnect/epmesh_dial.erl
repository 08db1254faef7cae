%% One attempt to connect to a node. It may take seconds, so it has its own process, whose exit
%% reason is the result.
-module(epmesh_dial).

-export([start/3, connected/1, is_connected_by_alias/1, pause_ms/1]).

-export_type([call/0, dialler/0, result/0]).

-import(epmesh_times, [ms/1]).

-type call() :: {module(), atom(), [term()]}.
%% As in libcluster: connect gets the node as its last argument, and returns true on success.
-type dialler() :: #{connect := call(), list_nodes := call()}.
-type result() :: connected | unreachable | refused.

%% Tries the names of an entry in turn.
-spec start(epmesh:entry(), [node(), ...], dialler()) -> Monitor :: reference().
start(Entry, Names, Dialler) ->
    {_, Monitor} = spawn_monitor(fun() -> exit(dial(Entry, Names, Dialler)) end),
    Monitor.

-spec connected(dialler()) -> [node()].
connected(#{list_nodes := {Module, Function, Args}}) ->
    apply(Module, Function, Args).

%% The delay until the next attempt, after this many refusals in a row. Refusals back off
%% exponentially, because both nodes log each of them.
-spec pause_ms(non_neg_integer()) -> pos_integer().
pause_ms(0) -> ms(connect_again);
pause_ms(Refusals) -> min(ms(first_refused) bsl min(Refusals - 1, 16), ms(last_refused)).

%% Distribution does not say why an attempt failed. A node has refused if the attempt failed
%% quickly although its port is open.
dial(Entry, Names, #{connect := {Module, Function, Args}}) ->
    Began = erlang:monotonic_time(millisecond),
    Connect = fun(Node) ->
        is_connected_by_alias(Entry) orelse apply(Module, Function, Args ++ [Node]) =:= true
    end,
    case lists:any(Connect, Names) of
        true ->
            connected;
        false ->
            Quick = erlang:monotonic_time(millisecond) - Began < ms(refusal),
            case Quick andalso is_open(Entry) of
                true -> refused;
                false -> unreachable
            end
    end.

%% Whether the entry's node is already connected under another host name. Dialling it by a wrongly
%% guessed name would make it conclude that this node has restarted, and drop the connection.
-spec is_connected_by_alias(epmesh:entry()) -> boolean().
is_connected_by_alias(#{node := Listed, address := Address} = Entry) ->
    Addresses = [Address | maps:get(other_addresses, Entry, [])],
    IsAlias = fun(Node) ->
        short(atom_to_binary(Node, utf8)) =:= short(Listed) andalso
            lists:member(address(Node), Addresses)
    end,
    epmesh_candidates:is_assumed(Entry) andalso lists:any(IsAlias, nodes(connected)).

short(Node) -> hd(binary:split(Node, <<"@">>)).

address(Node) ->
    case net_kernel:node_info(Node, address) of
        {ok, {net_address, {Address, _Port}, _Host, _Protocol, _Family}} -> Address;
        _ -> undefined
    end.

is_open(#{node := Node} = Entry) ->
    case epmesh_situation:needs_peer(Entry) of
        true -> epmesh_exchange:check(Node) =:= ok;
        false -> accepts(Entry)
    end.

%% Tries the address that distribution has dialled, so that a VPN that is down is not a refusal.
accepts(#{port := Port} = Entry) ->
    {_, Family} = epmesh_shared_state:registration(),
    case epmesh_network:address(Entry, Family) of
        {ok, Address} -> is_connected(epmesh_resolver:connect(Address, Port, [], ms(refusal)));
        {error, timeout} -> false
    end.

is_connected({ok, Socket}) -> gen_tcp:close(Socket) =:= ok;
is_connected({error, _}) -> false.
