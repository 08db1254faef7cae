%% Checks that the client's modules have no dependency cycles. This is a Common Test suite because
%% xref needs the debug information of rebar3's build.
-module(epmesh_layers_SUITE).

-include_lib("stdlib/include/assert.hrl").

-export([all/0, moduleDependencies_haveNoCycle/1]).

all() ->
    [moduleDependencies_haveNoCycle].

moduleDependencies_haveNoCycle(_Config) ->
    {ok, Xref} = xref:start([{xref_mode, functions}]),
    [
        {ok, [_ | _]} = xref:add_directory(Xref, filename:join(code:lib_dir(App), "ebin"))
     || App <- [epmesh, epmdless]
    ],
    Circles = xref:q(Xref, "components strict ME"),
    xref:stop(Xref),
    ?assertEqual({ok, []}, Circles).
