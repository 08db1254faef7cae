%% Patterns of full node names: * is any characters, ? is one.
-module(epmesh_pattern).

-export([compile/1, matches/2, texts/1]).

-export_type([patterns/0]).

%% Each pattern with its compiled regular expression. Older OTP releases do not export re:mp().
-opaque patterns() :: [{binary(), tuple()}].

%% Takes a string or a binary, or a list of these.
-spec compile(term()) -> {ok, patterns()} | error.
compile([Char | _] = One) when is_integer(Char) ->
    compile([One]);
compile(One) when is_binary(One) ->
    compile([One]);
compile(Several) when is_list(Several) ->
    try
        {ok, [expression(unicode:characters_to_binary(Pattern)) || Pattern <- Several]}
    catch
        error:badarg -> error
    end;
compile(_) ->
    error.

expression(Text) when is_binary(Text) ->
    Escaped = re:replace(Text, "[^A-Za-z0-9*?_@-]", "\\\\&", [global, unicode]),
    Any = re:replace(Escaped, "\\*", ".*", [global, unicode]),
    One = re:replace(Any, "\\?", ".", [global, unicode]),
    {ok, Compiled} = re:compile(["^", One, "$"], [unicode, dotall]),
    {Text, Compiled};
expression(_NotUnicode) ->
    error(badarg).

-spec matches(Node :: binary(), patterns()) -> boolean().
matches(Node, Patterns) ->
    lists:any(fun({_, Each}) -> re:run(Node, Each, [{capture, none}]) =:= match end, Patterns).

-spec texts(patterns()) -> [binary()].
texts(Patterns) ->
    [Text || {Text, _} <- Patterns].
