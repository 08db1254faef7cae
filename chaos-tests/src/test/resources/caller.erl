%% The calls of the workload add-node. Each returns {Port, Microseconds}. The port at which the
%% answering node listens tells nodes of one name apart, and 0 means that no node answered.
-module(caller).

-export([start/0, call/2, call_once/2, call_at_nodedown/1, await_call/0]).
-export([connection/1, disconnect_all/0]).

-type result() :: {inet:port_number(), Microseconds :: integer()}.

%% The host part of the mapped nodes does not resolve, and no name server is asked for it.
-spec start() -> ok.
start() ->
    inet_db:set_lookup([file]).

%% Connects if necessary, and keeps the connection. No attempt to connect outlives the call.
-spec call(node(), timeout()) -> result().
call(Node, Timeout) ->
    Request = [kernel, inet_dist_listen_min],
    Call = fun() ->
        net_kernel:connect_node(Node) andalso rpc:call(Node, application, get_env, Request, Timeout)
    end,
    case timer:tc(Call) of
        {Micros, {ok, Port}} -> {Port, Micros};
        {Micros, _Failed} -> {0, Micros}
    end.

%% Disconnects afterwards, so that the next call has to look the node up again.
-spec call_once(node(), timeout()) -> result().
call_once(Node, Timeout) ->
    Result = call(Node, Timeout),
    _ = erlang:disconnect_node(Node),
    Result.

%% Calls a connected node as soon as it has ended. await_call/0 returns the result.
-spec call_at_nodedown(node()) -> ok.
call_at_nodedown(Node) ->
    Parent = self(),
    spawn_link(fun() ->
        true = monitor_node(Node, true),
        Parent ! monitoring,
        receive
            {nodedown, Node} -> Parent ! {called, call(Node, infinity)}
        end
    end),
    receive
        monitoring -> ok
    end.

-spec await_call() -> result().
await_call() ->
    receive
        {called, Result} -> Result
    end.

%% Identifies the current connection to a node.
-spec connection(node()) -> port() | pid() | none.
connection(Node) ->
    proplists:get_value(Node, erlang:system_info(dist_ctrl), none).

%% Returns when no connection or handshake is left. After a fault, either may lead to a node that
%% has ended, and then a call fails with plain Erlang too.
-spec disconnect_all() -> ok.
disconnect_all() ->
    lists:foreach(fun erlang:disconnect_node/1, nodes(connected)),
    case ets:info(sys_dist, size) of
        0 ->
            ok;
        _ ->
            timer:sleep(10),
            disconnect_all()
    end.
