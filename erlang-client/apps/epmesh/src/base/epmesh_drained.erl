%% Whether this node has stepped out of its cluster: by epmesh:drain/0, or from its start by the
%% variable EPMESH_DRAINED or the application's setting drained. That outlasts the client's servers.
-module(epmesh_drained).

-export([is_drained/0, set/1, claim/0, check_setting/0]).

-spec is_drained() -> boolean().
is_drained() ->
    case persistent_term:get(?MODULE, unset) of
        unset -> setting() =/= false;
        IsDrained -> IsDrained
    end.

-spec set(boolean()) -> ok.
set(IsDrained) ->
    persistent_term:put(?MODULE, IsDrained).

%% A node that inherited the variable would disconnect from this one.
-spec claim() -> true.
claim() ->
    epmesh_private_variable:claim("EPMESH_DRAINED").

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
    case epmesh_private_variable:value("EPMESH_DRAINED") of
        "" -> application:get_env(epmesh, drained, false);
        "true" -> true;
        "false" -> false;
        Other -> Other
    end.
