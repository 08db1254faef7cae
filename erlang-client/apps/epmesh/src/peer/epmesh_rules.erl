%% Implements the functions of the module epmesh that add and remove rules, which cut or slow the
%% relayed connections (cables) between nodes. Runs in the caller's process.
-module(epmesh_rules).

-export([cut/3, slow/3, partition/2, fix/2, fix_rule/1, fix_all/0]).

-import(epmesh_times, [ms/1]).

-spec cut(epmesh:side(), epmesh:side(), epmesh:cut_options()) -> epmesh:rule_result().
cut(Left, Right, Options) ->
    with_options(Options, #{treatment => stall}, fun(#{treatment := Treatment} = All) ->
        with_sides([Left, Right], fun([L, R]) -> add(cut, {L, R}, Treatment, All) end)
    end).

-spec slow(epmesh:side(), epmesh:side(), epmesh:slow_options()) -> epmesh:rule_result().
slow(Left, Right, Options) ->
    with_options(Options, #{latency => 0, jitter => 0, bandwidth => none}, fun
        (#{latency := 0, jitter := 0, bandwidth := none}) ->
            {error, {bad_option, Options}};
        (All) ->
            with_sides([Left, Right], fun([L, R]) -> add(cut, {L, R}, slow_effect(All), All) end)
    end).

slow_effect(#{latency := Latency, jitter := Jitter, bandwidth := none}) ->
    {slow, Latency, Jitter};
slow_effect(#{latency := Latency, jitter := Jitter, bandwidth := Rate}) ->
    {limit, Latency, Jitter, Rate}.

-spec partition([epmesh:side()], epmesh:cut_options()) -> epmesh:rule_result().
partition(Groups, Options) ->
    with_options(Options, #{treatment => stall}, fun(#{treatment := Treatment} = All) ->
        with_sides(Groups, fun(Texts) -> add(partition, Texts, Treatment, All) end)
    end).

-spec fix(epmesh:side(), epmesh:side()) -> ok | {error, epmesh:reason()}.
fix(Left, Right) ->
    with_sides([Left, Right], fun([L, R]) -> remove({fix, {L, R}}) end).

-spec fix_rule(epmesh:rule_id() | string()) -> ok | {error, epmesh:reason()}.
fix_rule(none) ->
    ok;
fix_rule(Id) ->
    case epmesh_text:to_binary(Id) of
        {ok, Text} when not is_atom(Id) -> remove({fix_rule, Text});
        _ -> {error, {bad_rule, Id}}
    end.

-spec fix_all() -> ok | {error, epmesh:reason()}.
fix_all() ->
    remove({fix, undefined}).

add(Kind, Nodes, Effect, #{one_way := OneWay, for := For, with_id := WithId}) ->
    Request = {Kind, Nodes, OneWay, Effect, millis(For)},
    case send(Request, For) of
        {ok, Outcome} when WithId -> {ok, id(Outcome), warnings(Outcome)};
        {ok, Outcome} -> {ok, warnings(Outcome)};
        {error, _} = Error -> Error
    end.

remove(Request) ->
    case send(Request, none) of
        {ok, Outcome} -> log_remaining([[Id, " ", Text] || {remains, Id, Text} <- Outcome]);
        {error, _} = Error -> Error
    end.

log_remaining([]) ->
    ok;
log_remaining(Rules) ->
    logger:notice("epmesh: wider rules remain after the fix: ~ts", [lists:join("; ", Rules)]).

id(Outcome) -> proplists:get_value(rule, Outcome, none).

warnings(Outcome) -> [It || It <- Outcome, not lists:member(element(1, It), [rule, remains])].

%% A rule that ends with the caller needs a session of its own.
send(Request, _For = caller) ->
    case epmesh_operator:hold(Request, ms(request)) of
        {ok, Socket, Outcome} ->
            ok = release(Request),
            ok = keep(Socket, Request, id(Outcome)),
            {ok, Outcome};
        {error, _} = Error ->
            Error
    end;
send(Request, _For) ->
    case epmesh_operator:write(Request, ms(request)) of
        {ok, Outcome} ->
            ok = release(Request),
            {ok, Outcome};
        {error, _} = Error ->
            Error
    end.

with_options(Options, Defaults, Do) ->
    case options(Options, Defaults#{one_way => false, for => 600000, with_id => false}) of
        {ok, All} -> Do(All);
        {error, _} = Error -> Error
    end.

%% Validates the options and applies defaults. If a key repeats, its first value wins.
options(Options, Defaults) when is_map(Options) ->
    options(maps:to_list(Options), Defaults);
options([], Defaults) ->
    {ok, Defaults};
options([Option | Rest], Defaults) ->
    case {pair(Option, Defaults), options(Rest, Defaults)} of
        {error, _} -> {error, {bad_option, Option}};
        {{ok, Key, Value}, {ok, All}} -> {ok, All#{Key := Value}};
        {_, Error} -> Error
    end;
options(NoList, _Defaults) ->
    {error, {bad_option, NoList}}.

-spec pair(Option :: term(), Defaults :: map()) -> {ok, atom(), term()} | error.
pair(Flag, Defaults) when is_atom(Flag) ->
    pair({Flag, true}, Defaults);
pair({Key, Value}, Defaults) when is_map_key(Key, Defaults) ->
    case is_valid(Key, Value) of
        true -> {ok, Key, Value};
        false -> error
    end;
pair(_Other, _Defaults) ->
    error.

is_valid(one_way, Value) -> is_boolean(Value);
is_valid(with_id, Value) -> is_boolean(Value);
is_valid(treatment, Value) -> Value =:= stall orelse Value =:= reset;
is_valid(for, Value) when is_integer(Value) -> Value > 0 andalso Value < 1 bsl 63;
is_valid(for, Value) -> Value =:= ever orelse Value =:= caller;
is_valid(bandwidth, Value) -> is_integer(Value) andalso Value >= 100 andalso Value =< 1000000000;
is_valid(_Delay, Value) -> is_integer(Value) andalso Value >= 0 andalso Value =< 60000.

millis(ever) -> undefined;
millis(caller) -> 0;
millis(Millis) -> Millis.

with_sides(Sides, Do) -> with_sides(Sides, [], Do).

with_sides([], Read, Do) ->
    Do(lists:reverse(Read));
with_sides([Side | Sides], Read, Do) ->
    case side(Side) of
        {ok, Texts} -> with_sides(Sides, [Texts | Read], Do);
        {error, _} = Error -> Error
    end;
with_sides(Other, _Read, _Do) ->
    {error, {bad_name, Other}}.

%% A string is one name, any other list is several.
side([Char | _] = Name) when is_integer(Char) -> side([Name]);
side(Name) when not is_list(Name) -> side([Name]);
side(Names) -> side(Names, []).

side([], Texts) ->
    {ok, lists:reverse(Texts)};
side([Name | Names], Texts) ->
    case epmesh_text:to_binary(Name) of
        {ok, Text} -> side(Names, [Text | Texts]);
        error -> {error, {bad_name, Name}}
    end;
side(Other, _Texts) ->
    {error, {bad_name, Other}}.

%% Rules that end with the calling process (for => caller). The peer ends such a rule when the
%% session that made it closes. The caller owns the session's socket, which therefore closes however
%% the process or its VM ends. The sockets are listed in the process dictionary, so that a loop of
%% cuts and fixes can close them instead of leaking them.

%% Keeps the session in which a request has made a rule.
keep(Socket, {partition, _, _, _, _}, none) ->
    gen_tcp:close(Socket);
keep(Socket, Request, Id) ->
    put({?MODULE, Socket}, {Request, Id}),
    ok.

%% Closes the caller's sessions whose rules the peer has just ended or replaced for this request.
release(Request) ->
    lists:foreach(
        fun(Socket) ->
            erase({?MODULE, Socket}),
            ok = gen_tcp:close(Socket)
        end,
        [Socket || {{?MODULE, Socket}, {Held, Id}} <- get(), ends(Request, Held, Id)]
    ).

%% Whether the request ends or replaces all of a rule. If part of the rule remains, its session must
%% stay open, because closing it would end that part too.
ends({fix, undefined}, _Held, _Id) ->
    true;
ends({fix_rule, Id}, _Held, Id) ->
    true;
ends({fix, Sides}, {cut, Held, _, _, _}, _Id) ->
    canonical(Sides, false) =:= canonical(Held, false);
ends({cut, Sides, OneWay, _, _}, {cut, Held, OneWay, _, _}, _Id) ->
    canonical(Sides, OneWay) =:= canonical(Held, OneWay);
ends({partition, Groups, _, _, _}, {partition, Held, _, _, _}, _Id) ->
    ordsets:is_subset(lists:usort(lists:append(Held)), lists:usort(lists:append(Groups)));
ends(_Request, _Held, _Id) ->
    false.

canonical({Left, Right}, _OneWay = true) -> [lists:usort(Left), lists:usort(Right)];
canonical(Sides, _OneWay = false) -> lists:sort(canonical(Sides, true)).
