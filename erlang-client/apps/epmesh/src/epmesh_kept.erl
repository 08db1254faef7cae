%% The epmdless library of version 0.6.0 calls epmesh_shared_state by this name. A release that
%% bundles that library may be started with a newer client on its code path.
-module(epmesh_kept).

-export([asks_for_routes/0]).

-spec asks_for_routes() -> boolean().
asks_for_routes() ->
    epmesh_shared_state:asks_for_routes().
