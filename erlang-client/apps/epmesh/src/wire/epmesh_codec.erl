%% Codec of the mesh session, docs/internals/mesh-protocol.md, tested with the peer's golden files.
%%
%% Readers check everything and throw {malformed, Text}, which decode/1 catches. Names from the wire
%% stay binaries, since an atom for each name of the mesh would fill the atom table.
%%
%% Patterns end in /bits here and in the other modules. For /binary, OTP 25 emits an instruction
%% that OTP 29 does not load, and the packages ship one build for both.
-module(epmesh_codec).

-export([hello/2, request/2, split/1, decode/1]).

-export_type([request/0, message/0, node_record/0, node_info/0, mapping/0, peer/0]).
-export_type([answer/0, version/0, registration/0, raw/0]).
-export_type([welcome/0, remark/0, row/0, effect/0, mode/0, outcome/0, lag/0]).
-export_type([cluster_state/0]).

-import(epmesh_fields, [string_field/1, optional_field/2, list/2, choice/2, bool/1]).
-import(epmesh_fields, [u16/1, u32/1, i64/1, string/1, optional/2]).

-define(OPCODE, 77).
-define(VERSION, 1).
-define(MAX_FRAME, 1048576).
-define(ANSWER, 128).

%% Feature bits in the client's first frame, the hello.
-define(STOP_QUERY, 2).
-define(OVER_NETWORK, 8).
%% COMPAT(0.10.0): its peers send delays only to clients with this bit.
-define(DELAYS, 16).

%% Feature bits in the peer's first frame, the welcome.
-define(ASK_FOR_ROUTES, 1).
-define(CONNECT_THROUGH_PEER, 2).
-define(STANDALONE, 512).
-define(LARGE_MESH, 1024).

%% EPMD's NodeType of Erlang nodes, including hidden ones.
-define(NORMAL, 77).

-type request() ::
    ping
    | {names, epmesh_pattern:patterns(), OrOfPeer :: binary() | undefined}
    | {names, Glob :: binary()}
    | {names_here, Glob :: binary() | undefined}
    | {resolved_host, Host :: binary()}
    | peers
    | mappings
    | readiness
    | knows_mesh
    | challenge
    | {prove, Proof :: binary()}
    | {lookup | entries, Node :: binary()}
    | {reservation, Node :: binary()}
    | {check_mapping, Node :: binary(), Creation :: non_neg_integer()}
    | {add_mapping, Node :: binary(), Host :: binary() | undefined, inet:port_number()}
    | {remove_mapping, Node :: binary()}
    %% Made: when the node made the change, in milliseconds since 1970.
    | {add_late, Node :: binary(), binary() | undefined, inet:port_number(), Made :: integer()}
    | {remove_late, Node :: binary(), Made :: integer()}
    | {watch, Glob :: binary(), Since :: version() | undefined}
    | {unwatch, Watch :: non_neg_integer()}
    | {route, Node :: binary(), inet | inet6}
    | {listen, Node :: binary(), Own :: binary()}
    | {connect, Node :: binary()}
    | {connect, Node :: binary(), mode(), Ticket :: binary() | undefined}
    | {register, registration()}
    | {stopping, boolean()}
    | {cluster, Node :: binary(), cluster_state()}
    | {problems, Node :: binary(), [epmesh_problems:problem()]}
    | epmesh_cable_codec:request().

%% The mode of a `connect` request for a resumable connection (a stream), and its outcome. The mode
%% `ask` connects nothing: it only asks whether a rule resets connections between the two nodes.
-type mode() :: open | resume | ask.
-type outcome() :: plain | stream | ended | later.

%% How a node stands in its cluster. A split has the number of missing nodes, and the first of them.
-type cluster_state() ::
    none
    | whole
    | alone
    | drained
    | drained_but_connected
    | {split, pos_integer(), [binary()], Cause :: binary()}.

%% A position in a peer's sequence of name changes: the peer's incarnation, and a sequence number.
-type version() :: {Run :: integer(), Number :: integer()}.

%% `node` is a full or a short name. To continue an earlier registration, `creation` and `resume`
%% hold its creation and its secret.
-type registration() :: #{
    node := binary(),
    port := inet:port_number(),
    highest := 5..6,
    lowest := 5..6,
    creation := non_neg_integer() | undefined,
    resume := binary() | undefined,
    streams => {inet:port_number(), Ticket :: binary()} | undefined
}.

%% A node's name, endpoint and undecoded record. epmesh_entry_codec:node_info/1 decodes the record.
-type node_record() :: {Node :: binary(), epmesh_names:endpoint(), raw()}.
-type raw() :: binary().

-type node_info() :: #{
    node := binary(),
    address := inet:ip_address() | string(),
    port := inet:port_number(),
    version := 5..6,
    source := live | adopted | mapping | static,
    state := up | orphaned,
    type := normal | hidden,
    host_is := verified | assumed,
    peer := binary() | undefined,
    creation := non_neg_integer() | undefined,
    since := integer(),
    conflicting := boolean(),
    may_ask := boolean(),
    %% Present only in a mapping whose host differs from the host in the node's name.
    explicit_host => true,
    drained => true,
    %% The host's addresses in other networks, if the node's name may choose among them.
    other_addresses => [inet:ip_address(), ...],
    %% The addresses of the node and its host, if the name may mean another node; see epmesh_doubt.
    host_addresses => [inet:ip_address(), ...]
}.

-type mapping() :: #{
    node := binary(),
    host := binary() | undefined,
    address := inet:ip_address() | string(),
    port := inet:port_number(),
    writer := binary() | undefined,
    since := integer(),
    conflicts := [#{atom() => term()}]
}.

-type peer() :: #{
    id := binary(),
    hosts := [binary()],
    advertise := [binary()],
    state := atom(),
    self := boolean(),
    has_relay => true
}.

%% A warning about nodes or peers on which a new cut or delay has no effect yet.
-type remark() ::
    {no_cable, One :: binary(), Other :: binary()}
    | {unattributed, Source :: binary(), Target :: binary()}
    | {silent, Peer :: binary()}.

-type effect() :: open | stall | reset | {slow, LatencyMs :: integer(), JitterMs :: integer()}.

-type row() ::
    {cut, #{
        rule := binary(),
        low := binary(),
        high := binary(),
        low_to_high := effect(),
        high_to_low := effect(),
        bandwidth_low_to_high => pos_integer(),
        bandwidth_high_to_low => pos_integer(),
        remaining := integer() | ever,
        writer := binary(),
        since := integer()
    }}
    | {cable, #{
        relay := binary(),
        source := binary(),
        target := binary(),
        state := waiting | joined | broken,
        to_target := effect(),
        to_source := effect(),
        bandwidth_to_target => pos_integer(),
        bandwidth_to_source => pos_integer(),
        age := integer(),
        bytes_to_target := integer(),
        bytes_to_source := integer()
    }}
    | {silent, Peer :: binary()}.

-type welcome() :: #{
    version := 1..65535,
    peer := binary(),
    mesh := binary(),
    software := binary(),
    ask_for_routes := boolean(),
    through_peer := boolean(),
    standalone := boolean(),
    large_mesh := boolean()
}.

%% How stale a peer's answer may be. `unreached` lists the peers that the answering peer cannot
%% reach, each by host name or id.
-type lag() :: #{caught_up := boolean(), unreached := [binary()]}.

-type message() ::
    {welcome, welcome()}
    | {answer, Request :: non_neg_integer(), answer()}
    | {error, Request :: non_neg_integer(), Code :: atom() | integer(), Text :: binary()}
    %% Precedes the answer of a peer whose data may be stale.
    | {warning, Text :: binary(), lag()}
    %% The answer may take this long from now, because another peer is on a slow link.
    | {delay, Ms :: non_neg_integer()}
    | stop_query
    | left
    | shutdown
    | {unknown, Type :: byte()}.

-type answer() ::
    ok
    | {joined, boolean()}
    | {knows_mesh, boolean()}
    | {challenge, File :: binary(), Nonce :: binary(), Proof :: binary()}
    | {reserved, boolean()}
    | {leads_here, boolean()}
    | {resolved_host, [inet:ip_address()] | undefined, IsRequired :: boolean()}
    | {found, node_record() | undefined}
    | {part, More :: boolean(), [node_record()] | [peer()] | [mapping()] | [row()]}
    | {part, More :: boolean(), [epmesh_cable_codec:outcome()]}
    | {watched, changes | snapshot, More :: boolean(), version(), [node_record()], [binary()]}
    | {route, {inet:ip_address() | string(), inet:port_number()} | undefined}
    | {stream_route, {inet:ip_address() | string(), inet:port_number()}}
    | {outage, relay | direct, {inet:ip_address() | string(), inet:port_number()}}
    | {cable, outcome()}
    | {registered, Creation :: non_neg_integer(), Resume :: binary()}.

%% The first frame of a session, framed like an EPMD request, with the kind of address that the
%% client has dialled. The field for a token stays empty.
-spec hello(FullName :: binary(), Dialled :: loopback | network) -> binary().
hello(Node, Dialled) ->
    Features = features(Dialled),
    Body = <<?OPCODE, ?VERSION:16, ?VERSION:16, (string(Node))/binary, 0:16, Features:32>>,
    <<(byte_size(Body)):16, Body/binary>>.

features(loopback) -> ?STOP_QUERY bor ?DELAYS;
features(network) -> features(loopback) bor ?OVER_NETWORK.

-spec request(non_neg_integer(), request()) -> binary().
request(Number, Request) ->
    {Type, Body} = body(Request),
    <<(byte_size(Body) + 5):32, Type, Number:32, Body/binary>>.

body({names, [Glob], undefined}) ->
    body({names, Glob});
body({names, Patterns, Peer}) ->
    Strings = <<<<(string(Pattern))/binary>> || Pattern <- Patterns>>,
    {1, <<0, 0, (length(Patterns)):32, Strings/binary, (optional_string(Peer))/binary>>};
body({names, Glob}) ->
    {1, <<0, (optional_string(Glob))/binary>>};
body({names_here, Glob}) ->
    {1, <<1, (optional_string(Glob))/binary>>};
body({resolved_host, Host}) ->
    {21, string(Host)};
body({lookup, Node}) ->
    {2, string(Node)};
body({reservation, Node}) ->
    {16, string(Node)};
body({check_mapping, Node, Creation}) ->
    {17, <<(string(Node))/binary, Creation:32>>};
body(peers) ->
    {3, <<>>};
body(mappings) ->
    {4, <<>>};
body({add_mapping, Node, Host, Port}) ->
    {5, <<(string(Node))/binary, (optional_string(Host))/binary, Port:16, 0>>};
body({remove_mapping, Node}) ->
    {6, string(Node)};
body({add_late, Node, Host, Port, Made}) ->
    {14, <<(string(Node))/binary, (optional_string(Host))/binary, Port:16, Made:64>>};
body({remove_late, Node, Made}) ->
    {15, <<(string(Node))/binary, Made:64>>};
body(ping) ->
    {11, <<>>};
body(readiness) ->
    {13, optional_string(undefined)};
body({entries, Node}) ->
    {23, string(Node)};
body(knows_mesh) ->
    {22, <<>>};
body(challenge) ->
    {24, <<>>};
body({prove, Proof}) ->
    {25, string(Proof)};
body({watch, <<"*">>, Since}) ->
    {32, <<0, (optional(Since, fun point/1))/binary>>};
body({watch, Glob, Since}) ->
    {32, <<(optional_string(Glob))/binary, (optional(Since, fun point/1))/binary>>};
body({unwatch, Watch}) ->
    {33, <<Watch:32>>};
body({route, Node, inet}) ->
    {52, <<(string(Node))/binary, 0>>};
body({route, Node, inet6}) ->
    {52, <<(string(Node))/binary, 1>>};
body({listen, Node, Own}) ->
    {57, iolist_to_binary([string(Node), string(Own)])};
body({connect, Node}) ->
    {53, string(Node)};
body({connect, Node, Mode, Ticket}) ->
    {53, iolist_to_binary([string(Node), mode(Mode) | [string(Ticket) || is_binary(Ticket)]])};
body({register, #{node := Node, port := Port, highest := Highest, lowest := Lowest} = Own}) ->
    #{creation := Creation, resume := Resume} = Own,
    {40, <<
        (string(Node))/binary,
        Port:16,
        ?NORMAL,
        Highest:16,
        Lowest:16,
        0,
        (optional(Creation, fun(Value) -> <<Value:32>> end))/binary,
        (optional_string(Resume))/binary,
        (stream_port(Own))/binary
    >>};
body({stopping, false}) ->
    {41, <<0>>};
body({stopping, true}) ->
    {41, <<1>>};
body({cluster, Node, State}) ->
    {43, iolist_to_binary([string(Node), cluster_state(State)])};
body({problems, Node, Problems}) ->
    {42, iolist_to_binary([<<(length(Problems)):32>> | [problem(Node, O) || O <- Problems]])};
body(Request) ->
    epmesh_cable_codec:body(Request).

problem(Node, {Cause, Text, Advice}) ->
    Fields = [string(Field) || Field <- [Node, atom_to_binary(Cause, utf8), Text, Advice]],
    [<<(iolist_size(Fields)):32>> | Fields].

cluster_state(none) -> <<0>>;
cluster_state(whole) -> cluster_state(1, 0, [], <<>>);
cluster_state({split, Missing, Lacks, Cause}) -> cluster_state(2, Missing, Lacks, Cause);
cluster_state(alone) -> cluster_state(3, 0, [], <<>>);
cluster_state(drained) -> cluster_state(4, 0, [], <<>>);
cluster_state(drained_but_connected) -> cluster_state(4, 0, [], <<"connected">>).

cluster_state(Kind, Missing, Lacks, Cause) ->
    [<<1, Kind, Missing:32, (length(Lacks)):32>> | [string(Text) || Text <- Lacks ++ [Cause]]].

mode(open) -> 1;
mode(resume) -> 2;
mode(ask) -> 3.

stream_port(#{streams := {Port, Ticket}}) -> <<Port:16, (string(Ticket))/binary>>;
stream_port(_) -> <<>>.

optional_string(Text) -> optional(Text, fun epmesh_fields:string/1).

point({Run, Number}) ->
    <<Run:64, Number:64>>.

%% Takes the first frame from the received bytes.
-spec split(binary()) -> {ok, Frame :: binary(), Rest :: binary()} | more | {malformed, binary()}.
split(<<Length:32, _/bits>>) when Length < 5; Length > ?MAX_FRAME ->
    Text = io_lib:format("frame of ~b bytes (expected: 5..~b)", [Length, ?MAX_FRAME]),
    {malformed, iolist_to_binary(Text)};
split(<<Length:32, Frame:Length/binary, Rest/bits>>) ->
    {ok, Frame, Rest};
split(_) ->
    more.

%% Decodes a frame without its length.
-spec decode(binary()) -> message() | {malformed, binary()}.
decode(<<Type, Number:32, Body/bits>>) ->
    try
        message(Type, Number, Body)
    catch
        throw:{malformed, _} = Malformed -> Malformed
    end.

message(?ANSWER, 0, Body) ->
    {Version, B1} = u16(Body),
    {Peer, B2} = string_field(B1),
    {Mesh, B3} = string_field(B2),
    {Software, B4} = string_field(B3),
    {Features, _} = u32(B4),
    {welcome, #{
        version => Version,
        peer => Peer,
        mesh => Mesh,
        software => Software,
        ask_for_routes => Features band ?ASK_FOR_ROUTES =/= 0,
        through_peer => Features band ?CONNECT_THROUGH_PEER =/= 0,
        standalone => Features band ?STANDALONE =/= 0,
        large_mesh => Features band ?LARGE_MESH =/= 0
    }};
message(250, _Number, Body) ->
    {Ms, _} = u32(Body),
    {delay, Ms};
message(251, 0, _Body) ->
    shutdown;
message(252, 0, _Body) ->
    left;
message(253, 0, _Body) ->
    stop_query;
message(254, _Number, Body) ->
    {CaughtUp, B1} = bool(Body),
    {Unreached, B2} = list(B1, fun epmesh_fields:string_field/1),
    {Text, _} = string_field(B2),
    {warning, Text, #{caught_up => CaughtUp, unreached => Unreached}};
message(255, Number, Body) ->
    {Code, B1} = u16(Body),
    {_Definite, B2} = bool(B1),
    {Text, _} = string_field(B2),
    {error, Number, code(Code), Text};
message(Type, Number, Body) ->
    case answer(Type - ?ANSWER, Body) of
        unknown -> {unknown, Type};
        Answer -> {answer, Number, Answer}
    end.

answer(Type, Body) when Type =:= 1; Type =:= 23 ->
    part(Body, fun epmesh_entry_codec:node_record/1);
answer(2, Body) ->
    {Node, _} = optional_field(Body, fun epmesh_entry_codec:node_record/1),
    {found, Node};
answer(3, Body) ->
    part(Body, fun epmesh_entry_codec:peer/1);
answer(4, Body) ->
    part(Body, fun epmesh_entry_codec:mapping/1);
answer(13, Body) ->
    {joined, flag(Body)};
answer(22, Body) ->
    {knows_mesh, flag(Body)};
answer(24, Body) ->
    {File, B1} = string_field(Body),
    {Nonce, B2} = string_field(B1),
    {Proof, _} = string_field(B2),
    {challenge, File, Nonce, Proof};
answer(16, Body) ->
    {reserved, flag(Body)};
answer(17, Body) ->
    {leads_here, flag(Body)};
answer(21, Body) ->
    {Addresses, B1} = optional_field(Body, fun addresses/1),
    {Required, _} = epmesh_fields:u8(B1),
    {resolved_host, Addresses, Required =:= 1};
answer(32, Body) ->
    {Kind, B1} = choice(Body, [changes, snapshot]),
    {More, B2} = bool(B1),
    {Run, B3} = i64(B2),
    {Number, B4} = i64(B3),
    {Nodes, B5} = list(B4, fun epmesh_entry_codec:node_record/1),
    {Gone, _} = list(B5, fun epmesh_fields:string_field/1),
    {watched, Kind, More, {Run, Number}, Nodes, Gone};
answer(Type, Body) when Type >= 48, Type =< 50; Type >= 54, Type =< 56 ->
    epmesh_cable_codec:outcome(Body);
answer(51, Body) ->
    part(Body, fun epmesh_cable_codec:row/1);
answer(40, Body) ->
    {Creation, B1} = u32(Body),
    {Resume, _} = string_field(B1),
    {registered, Creation, binary:copy(Resume)};
answer(Type, Body) when Type =:= 52; Type =:= 57 ->
    case optional_field(Body, fun route/1) of
        {undefined, _} -> {route, undefined};
        {Answer, _} -> Answer
    end;
answer(53, Body) when Body =/= <<>> ->
    {Outcome, _} = choice(Body, [plain, stream, ended, later]),
    {cable, Outcome};
answer(Done, _) when Done =:= 5; Done =:= 6; Done =:= 11; Done =:= 33; Done =:= 53 ->
    ok;
answer(Done, _) when Done =:= 14; Done =:= 15; Done =:= 25; Done >= 41, Done =< 43 ->
    ok;
answer(_, _) ->
    unknown.

flag(Body) -> element(1, bool(Body)).

part(Body, Read) ->
    {More, B1} = bool(Body),
    {List, _} = list(B1, Read),
    {part, More, List}.

addresses(Bytes) ->
    {Texts, Rest} = list(Bytes, fun epmesh_fields:string_field/1),
    {[It || It <- lists:map(fun epmesh_entry_codec:address/1, Texts), is_tuple(It)], Rest}.

route(Bytes) ->
    {Address, B1} = string_field(Bytes),
    {Port, B2} = u16(B1),
    {TakesStreams, B3} = bool(B2),
    {Outage, Rest} = choice(B3, [none, relay, direct]),
    {route(TakesStreams, Outage, {epmesh_entry_codec:address(Address), Port}), Rest}.

route(true, _Outage, Endpoint) -> {stream_route, Endpoint};
route(false, none, Endpoint) -> {route, Endpoint};
route(false, Outage, Endpoint) -> {outage, Outage, Endpoint}.

code(1) -> malformed;
code(2) -> unknown_type;
code(3) -> version;
code(4) -> not_allowed;
code(5) -> bad_argument;
code(6) -> refused;
code(7) -> outcome_unknown;
code(8) -> too_large;
code(9) -> internal;
code(10) -> busy;
code(11) -> taken;
code(12) -> limit;
code(13) -> port_closed;
code(Other) -> Other.
