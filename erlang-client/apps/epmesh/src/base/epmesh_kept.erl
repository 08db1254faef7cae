%% COMPAT(0.9.0): its epmdless library calls epmesh_shared_state by this name. A release that
%% bundles that library may be started with this client on its code path.
-module(epmesh_kept).

-export([asks_for_routes/0]).

-spec asks_for_routes() -> boolean().
asks_for_routes() ->
    epmesh_shared_state:asks_for_routes().
