%% Writes commands for people to paste into a POSIX shell. Every value in such a command must pass
%% through this module, because any client can register a name such as db$(reboot)@h2.
%%
%% The peer follows the same rules in its class ShellLine.
-module(epmesh_shell_line).

-export([advice/2]).

%% Writes a command as part of a sentence. Start is the program and its options, as shell text. The
%% program receives the operands unchanged, and does not read them as options.
%%
%% The command is enclosed in single quotes, unless it contains quotes itself. The outer pair would
%% cancel the inner ones for a reader who pastes both.
-spec advice(Start :: string(), Operands :: [unicode:chardata()]) -> string().
advice(Start, Operands) ->
    Words = [lists:flatten(io_lib:format("~ts", [Operand])) || Operand <- Operands],
    EndOfOptions = ["--" || lists:any(fun(Word) -> lists:prefix("-", Word) end, Words)],
    Line = lists:flatten(lists:join(" ", [Start | EndOfOptions] ++ lists:map(fun quote/1, Words))),
    case lists:member($', Line) of
        true -> Line;
        false -> "'" ++ Line ++ "'"
    end.

%% zsh expands a leading =.
quote(Word) ->
    case Word =/= [] andalso hd(Word) =/= $= andalso lists:all(fun is_plain/1, Word) of
        true -> Word;
        false -> [$', lists:map(fun escape/1, Word), $']
    end.

is_plain(Char) when Char >= $a, Char =< $z; Char >= $A, Char =< $Z; Char >= $0, Char =< $9 -> true;
is_plain(Char) -> lists:member(Char, "_@.:/,+=-").

escape($') -> "'\\''";
escape(Char) -> Char.
