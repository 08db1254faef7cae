%% Whether this node has stepped out of its cluster: by epmesh:drain/0, or from its start by the
%% variable EPMESH_DRAINED or the application's setting drained. That outlasts the client's servers.
-module(epmesh_drained).

-export([is_drained/0, set/1, check_setting/0, part_from/1, is_parting_from/1]).

-import(epmesh_times, [ms/1, now_ms/0]).

-spec is_drained() -> boolean().
is_drained() ->
    case persistent_term:get(?MODULE, unset) of
        unset -> setting() =/= false;
        IsDrained -> IsDrained
    end.

-spec set(boolean()) -> ok.
set(IsDrained) ->
    persistent_term:put(?MODULE, IsDrained).

%% Makes lookups of a node fail for a moment, while that node or this one drains.
-spec part_from(Node :: binary()) -> ok.
part_from(Node) ->
    epmesh_shared_state:set_parting(Node, now_ms() + ms(parting)).

-spec is_parting_from(Node :: binary()) -> boolean().
is_parting_from(Node) ->
    Until = epmesh_shared_state:parting(Node),
    Until =/= none andalso now_ms() < Until.

%% Logs an invalid setting. It counts as true, because its author did not want the default.
-spec check_setting() -> ok.
check_setting() ->
    case setting() of
        Valid when is_boolean(Valid) ->
            ok;
        Other ->
            logger:error(
                "epmesh: EPMESH_DRAINED or the setting drained: ~0tp (expected: true or false). "
                "This node starts drained.",
                [Other]
            )
    end.

setting() ->
    case os:getenv("EPMESH_DRAINED", "") of
        "" -> application:get_env(epmesh, drained, false);
        "true" -> true;
        "false" -> false;
        Other -> Other
    end.
