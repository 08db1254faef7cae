-module(epmesh_shell_line_tests).

-include_lib("eunit/include/eunit.hrl").

plainOperands_areEnclosedInQuotes_test() ->
    ?assertEqual(
        "'epmesh add-node db-1@h2.lan 10.0.0.2:9001'",
        epmesh_shell_line:advice("epmesh add-node", [<<"db-1@h2.lan">>, ["10.0.0.2:", "9001"]])
    ).

operandThatNeedsQuotes_isNotEnclosed_test() ->
    ?assertEqual(
        "epmesh add-node 'db$(id)@h2' '[::1]:9001'",
        epmesh_shell_line:advice("epmesh add-node", [<<"db$(id)@h2">>, "[::1]:9001"])
    ).

operandThatLooksLikeAnOption_endsTheOptions_test() ->
    ?assertEqual(
        "'epmesh remove-node -- --config=a@h2'",
        epmesh_shell_line:advice("epmesh remove-node", [<<"--config=a@h2">>])
    ).

generatedNames_reachTheProgramUnchanged_test() ->
    ?assertEqual(none, epmesh_seeds:first_failure(3, fun paste_generated_names/0)).

paste_generated_names() ->
    Names = [name() || _ <- lists:seq(1, 1000)],
    Script = [
        "show() { printf '%s\\0' \"$#\" \"$@\"; }\n",
        [[pasted(epmesh_shell_line:advice("show", [Name])), $\n] || Name <- Names]
    ],
    Expected = lists:flatmap(fun arguments/1, Names) ++ [<<>>],
    ?assertEqual(Expected, binary:split(run(Script), <<0>>, [global])).

%% Made of printable ASCII characters, and of text that a shell acts on.
name() ->
    Pieces =
        lists:seq($\s, $~) ++
            ["db@h2", "$(id)", "`id`", "$HOME", "{a,b}", "[a]", "'\\''", "--", "\n", "\t"] ++
            ["é", "節", "😀"],
    Length = rand:uniform(5) - 1,
    unicode:characters_to_binary([epmesh_seeds:pick(Pieces) || _ <- lists:seq(1, Length)]).

pasted("'" ++ Enclosed) -> lists:droplast(Enclosed);
pasted(Line) -> Line.

arguments(<<"-", _/bits>> = Name) -> [<<"2">>, <<"--">>, Name];
arguments(Name) -> [<<"1">>, Name].

%% Runs a script in a new directory, where unquoted patterns match the script's own file.
run(Script) ->
    Dir = string:trim(os:cmd("mktemp -d")),
    try
        ok = file:write_file(filename:join(Dir, "a"), unicode:characters_to_binary(Script)),
        Options = [{args, ["a"]}, {cd, Dir}, binary, exit_status, stderr_to_stdout],
        output(open_port({spawn_executable, "/bin/sh"}, Options), <<>>)
    after
        ok = file:del_dir_r(Dir)
    end.

output(Shell, Output) ->
    receive
        {Shell, {data, More}} ->
            output(Shell, <<Output/binary, More/binary>>);
        {Shell, {exit_status, Status}} ->
            ?assertEqual(0, Status, Output),
            Output
    end.
