%% Stands for epmesh_owner under the supervisor of distribution, or of the application. So their
%% stop returns only when they are detached, and they notice if the client is killed.
-module(epmesh_attachment).

-behaviour(supervisor_bridge).

-export([start_link/1, init/1, terminate/2]).

-spec start_link(epmesh_owner:role()) -> {ok, pid()} | ignore | {error, term()}.
start_link(Role) ->
    supervisor_bridge:start_link(?MODULE, Role).

init(Role) ->
    {ok, Owner} = epmesh_owner:attach(Role),
    {ok, Owner, Role}.

terminate(_Reason, _Role) ->
    epmesh_owner:detach().
