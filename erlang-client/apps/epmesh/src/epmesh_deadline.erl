%% The client's time limits. Its tests replace them, so that a busy machine decides no verdict:
%% with TEST_EPMESH_DEADLINES="boot=100 all=120000", the first entry that fits a limit counts.
%% That variable is not a setting for users. A peer would refuse one that begins with EPMESH_.
-module(epmesh_deadline).

-export([ms/2]).

-spec ms(Name :: atom(), Usual :: pos_integer()) -> pos_integer().
ms(Name, Usual) ->
    case os:getenv("TEST_EPMESH_DEADLINES") of
        false -> Usual;
        Text -> given(atom_to_list(Name), string:lexemes(Text, "= "), Usual)
    end.

given(Name, [Key, Ms | _], _Usual) when Key =:= Name; Key =:= "all" -> list_to_integer(Ms);
given(Name, [_, _ | Others], Usual) -> given(Name, Others, Usual);
given(_Name, [], Usual) -> Usual.
