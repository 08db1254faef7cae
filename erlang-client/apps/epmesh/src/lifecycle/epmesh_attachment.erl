%% A supervisor bridge that attaches distribution, or the epmesh application, to the shared
%% epmesh_owner process. Stopping the parent supervisor waits until it has detached, and that
%% supervisor notices if epmesh_owner is killed.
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
