%% The epmdless library calls epmesh_shared_state by this name, which every version of the client
%% has. A release that bundles the library may be started with another version on its code path.
-module(epmesh_kept).

-export([asks_for_routes/0]).

-spec asks_for_routes() -> boolean().
asks_for_routes() ->
    epmesh_shared_state:asks_for_routes().
