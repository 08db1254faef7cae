%% The part of epmesh_codec for cables (relayed connections), and the rules that cut or slow them.
-module(epmesh_cable_codec).

-export([body/1, outcome/1, row/1]).

-export_type([request/0, outcome/0]).

-import(epmesh_fields, [record/1, string_field/1, optional_field/2, list/2, choice/2, bool/1]).
-import(epmesh_fields, [u8/1, u32/1, i64/1, string/1, optional/2]).

-type request() ::
    cables
    | {cut, sides(), OneWay :: boolean(), epmesh_codec:effect() | limit(), duration()}
    | {partition, Groups :: [[binary()]], OneWay :: boolean(), stall | reset, duration()}
    %% Ends the rules between two sides, or all rules if the sides are undefined.
    | {fix, sides() | undefined}
    | {fix_rule, Id :: binary()}.

%% A delay with a bandwidth limit.
-type limit() :: {limit, LatencyMs :: integer(), JitterMs :: integer(), PerSecond :: integer()}.

%% The two sides of a rule. Each is a list of full node names, patterns or host names.
-type sides() :: {Left :: [binary()], Right :: [binary()]}.

%% A rule's duration in milliseconds. 0 means until the session closes, and undefined means forever.
-type duration() :: non_neg_integer() | undefined.

%% An item of the answer to a rule change: a warning, the id of the new rule, or a broader rule that
%% is still in force after a fix.
-type outcome() ::
    epmesh_codec:remark() | {rule, Id :: binary()} | {remains, Id :: binary(), Text :: binary()}.

-spec body(request()) -> {Type :: byte(), binary()}.
body({cut, Sides, OneWay, {slow, Latency, Jitter}, Duration}) ->
    {50, rule(sides(Sides), OneWay, <<Latency:32, Jitter:32>>, Duration)};
body({cut, Sides, OneWay, {limit, Latency, Jitter, Bandwidth}, Duration}) ->
    {_, Slow} = body({cut, Sides, OneWay, {slow, Latency, Jitter}, Duration}),
    {56, <<Slow/binary, Bandwidth:32>>};
body({cut, Sides, OneWay, Treatment, Duration}) ->
    {48, rule(sides(Sides), OneWay, flag(Treatment =:= reset), Duration)};
body({partition, Groups, OneWay, Treatment, Duration}) ->
    {54, rule(counted(Groups, fun strings/1), OneWay, flag(Treatment =:= reset), Duration)};
body({fix, Sides}) ->
    {49, optional(Sides, fun sides/1)};
body({fix_rule, Id}) ->
    {55, string(Id)};
body(cables) ->
    {51, <<>>}.

rule(Nodes, OneWay, Effect, Duration) ->
    iolist_to_binary([Nodes, flag(OneWay), Effect, optional(Duration, fun(Ms) -> <<Ms:64>> end)]).

sides({Left, Right}) -> <<(strings(Left))/binary, (strings(Right))/binary>>.

strings(Texts) -> counted(Texts, fun epmesh_fields:string/1).

counted(Items, Write) -> iolist_to_binary([<<(length(Items)):32>> | lists:map(Write, Items)]).

flag(false) -> <<0>>;
flag(true) -> <<1>>.

%% Decodes one frame of the answer to a rule change. Every frame repeats the rule fields that follow
%% the warnings, so only those of the last frame are kept.
-spec outcome(binary()) -> {part, More :: boolean(), [outcome()]}.
outcome(Body) ->
    {More, B1} = bool(Body),
    {Warnings, B2} = list(B1, fun warning/1),
    {part, More, Warnings ++ [Item || Item <- rules(B2), not More]}.

rules(Bytes) ->
    {Id, B1} = optional_field(Bytes, fun epmesh_fields:string_field/1),
    {_Removed, B2} = u32(B1),
    {Remaining, _} = list(B2, fun remains/1),
    [{rule, Id} || Id =/= undefined] ++ Remaining.

remains(Bytes) ->
    {Record, Rest} = record(Bytes),
    {Id, R1} = string_field(Record),
    {Text, _} = string_field(R1),
    {{remains, Id, Text}, Rest}.

warning(Bytes) ->
    {Record, Rest} = record(Bytes),
    {Kind, R1} = choice(Record, [no_cable, unattributed, silent]),
    {One, R2} = string_field(R1),
    {Other, _} = string_field(R2),
    {
        case Kind of
            silent -> {silent, One};
            _ -> {Kind, One, Other}
        end,
        Rest
    }.

-spec row(binary()) -> {epmesh_codec:row(), Rest :: binary()}.
row(Bytes) ->
    {Kind, R0} = choice(Bytes, [cut, cable, silent]),
    {Record, Rest} = record(R0),
    {row(Kind, Record), Rest}.

row(cut, Record) ->
    {Low, R1} = string_field(Record),
    {High, R2} = string_field(R1),
    {Up, R3} = effect(R2),
    {Down, R4} = effect(R3),
    {Remaining, R5} = optional_field(R4, fun epmesh_fields:i64/1),
    {Writer, R6} = string_field(R5),
    {When, R7} = i64(R6),
    {cut, (rule_fields(R7))#{
        low => Low,
        high => High,
        low_to_high => Up,
        high_to_low => Down,
        remaining =>
            case Remaining of
                undefined -> ever;
                _ -> Remaining
            end,
        writer => Writer,
        since => When
    }};
row(cable, Record) ->
    {Relay, R1} = string_field(Record),
    {Source, R2} = string_field(R1),
    {Target, R3} = string_field(R2),
    {State, R4} = choice(R3, [waiting, joined, broken]),
    {ToTarget, R5} = effect(R4),
    {ToSource, R6} = effect(R5),
    {Age, R7} = i64(R6),
    {BytesTo, R8} = i64(R7),
    {BytesFrom, R9} = i64(R8),
    {_Resumable, R10} = bool(R9),
    {_Obstacle, R11} = u8(R10),
    {cable, (limits(R11, bandwidth_to_target, bandwidth_to_source))#{
        relay => Relay,
        source => Source,
        target => Target,
        state => State,
        to_target => ToTarget,
        to_source => ToSource,
        age => Age,
        bytes_to_target => BytesTo,
        bytes_to_source => BytesFrom
    }};
row(silent, Record) ->
    {Peer, _} = string_field(Record),
    {silent, Peer}.

rule_fields(Bytes) ->
    {Id, Rest} = string_field(Bytes),
    (limits(Rest, bandwidth_low_to_high, bandwidth_high_to_low))#{rule => Id}.

%% A direction without a bandwidth limit has no key.
limits(Bytes, OneKey, OtherKey) ->
    {One, Rest} = u32(Bytes),
    {Other, _} = u32(Rest),
    maps:filter(fun(_, Limit) -> Limit > 0 end, #{OneKey => One, OtherKey => Other}).

effect(Bytes) ->
    {Code, R1} = choice(Bytes, [open, slow, stall, reset]),
    {Latency, R2} = u32(R1),
    {Jitter, Rest} = u32(R2),
    {
        case Code of
            slow -> {slow, Latency, Jitter};
            _ -> Code
        end,
        Rest
    }.
