%% Lets an add-on subscribe to the session with the peer (the epmesh daemon). The relay's streams do
%% that. The observer's functions run in the session's processes, and must not wait for those.
-module(epmesh_observer).

-export([subscribe/1, linked/1, listed/1, has_connections/0, is_waiting/0, port/0]).

-export_type([observer/0]).

%% - linked: the session is up, or is not.
%% - listed: the peer has sent the entries of these nodes.
%% - has_connections: whether there are connections that will need the peer again.
%% - is_waiting: whether one of them needs it now.
%% - port: the port and its ticket that the node's registration is to name.
-type observer() :: #{
    linked := fun((IsUp :: boolean()) -> ok),
    listed := fun(([Node :: binary()]) -> ok),
    has_connections := fun(() -> boolean()),
    is_waiting := fun(() -> boolean()),
    port := fun(() -> {inet:port_number(), binary()} | undefined)
}.

-spec subscribe(observer()) -> ok.
subscribe(Observer) -> epmesh_shared_state:set_observer(Observer).

-spec linked(boolean()) -> ok.
linked(IsUp) -> call(linked, [IsUp], ok).

-spec listed([binary()]) -> ok.
listed(Nodes) -> call(listed, [Nodes], ok).

-spec has_connections() -> boolean().
has_connections() -> call(has_connections, [], false).

-spec is_waiting() -> boolean().
is_waiting() -> call(is_waiting, [], false).

-spec port() -> {inet:port_number(), binary()} | undefined.
port() -> call(port, [], undefined).

call(Name, Arguments, WithoutObserver) ->
    case epmesh_shared_state:observer() of
        #{Name := Function} -> apply(Function, Arguments);
        none -> WithoutObserver
    end.
