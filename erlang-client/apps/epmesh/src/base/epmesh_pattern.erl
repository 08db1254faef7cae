%% Patterns of full node names: * is any characters, ? is one.
-module(epmesh_pattern).

-export([parse/1, matches/2, on_any_host/1]).

-export_type([patterns/0]).

-type patterns() :: [binary()].

%% Takes a string or a binary, or a list of these.
-spec parse(term()) -> {ok, patterns()} | error.
parse([Char | _] = One) when is_integer(Char) ->
    parse([One]);
parse(One) when is_binary(One) ->
    parse([One]);
parse(Several) when is_list(Several) ->
    try
        {ok, [<<_/bits>> = unicode:characters_to_binary(Pattern) || Pattern <- Several]}
    catch
        error:_NotText -> error
    end;
parse(_) ->
    error.

-spec matches(Node :: binary(), patterns()) -> boolean().
matches(Node, Patterns) ->
    lists:any(fun(Pattern) -> match(Pattern, Node, none) end, Patterns).

%% Goes back only to the last star, so it takes at most as many steps as the product of the lengths.
match(<<"*">>, _Name, _Star) ->
    true;
match(<<"*", Pattern/bits>>, Name, _Star) ->
    match(Pattern, Name, {Pattern, Name});
match(<<C/utf8, Pattern/bits>>, <<D/utf8, Name/bits>>, Star) when C =:= D; C =:= $? ->
    match(Pattern, Name, Star);
match(<<>>, <<>>, _Star) ->
    true;
match(_, _, {Pattern, <<_/utf8, Name/bits>>}) ->
    match(Pattern, Name, {Pattern, Name});
match(_, _, _) ->
    false.

%% Patterns that match at least the same nodes, whatever host part the mesh lists for them.
-spec on_any_host(patterns()) -> patterns().
on_any_host(Patterns) ->
    lists:usort([<<(name_part(Pattern))/binary, "@*">> || Pattern <- Patterns]).

name_part(Pattern) ->
    case binary:split(Pattern, <<"@">>) of
        [Name, _Host] -> Name;
        %% Any wildcard may stand for the @.
        [_] -> <<(hd(binary:split(Pattern, [<<"*">>, <<"?">>])))/binary, "*">>
    end.
