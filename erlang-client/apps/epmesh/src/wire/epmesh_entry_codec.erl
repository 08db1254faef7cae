%% Decodes the records for nodes, peers and mappings in the answers of a peer. As in epmesh_codec,
%% a reader returns the value and the remaining bytes, or throws {malformed, Text}.
-module(epmesh_entry_codec).

-export([node_record/1, node_info/1, local_endpoint/2, peer/1, mapping/1, address/1]).
-export([has_address/2, has_other_addresses/1, is_in_doubt/1]).

-import(epmesh_fields, [record/1, string_field/1, optional_field/2, list/2, choice/2, bool/1]).
-import(epmesh_fields, [u8/1, u16/1, u32/1, i64/1, malformed/2]).

%% EPMD's NodeType of Erlang nodes, including hidden ones.
-define(NORMAL, 77).
-define(DRAINED, 4).

-type node_record() :: epmesh_codec:node_record().

%% Decodes the fields that lookups need, and keeps the rest as a binary. A cache of fully decoded
%% maps would be ten times as large.
-spec node_record(binary()) -> {node_record(), Rest :: binary()}.
node_record(Bytes) ->
    {Record, Rest} = record(Bytes),
    #{node := Node, address := Address, port := Port, version := Version} = node_info(Record),
    %% Copied, because these are small parts of a frame of up to a megabyte.
    {{binary:copy(Node), {Address, Port, Version}, binary:copy(Record)}, Rest}.

%% Decodes all of a name's record.
-spec node_info(epmesh_codec:raw()) -> epmesh_codec:node_info().
node_info(Record) ->
    element(1, node_fields(Record)).

%% If the node is registered with Peer and has a separate address for callers on the same host,
%% replaces the endpoint's address with that one.
-spec local_endpoint(node_record(), Peer :: binary()) -> node_record().
local_endpoint({Node, {_, Port, Version}, Record} = Listed, Peer) ->
    case node_fields(Record) of
        {#{peer := Peer}, <<_, _/bits>> = Local} -> {Node, {address(Local), Port, Version}, Record};
        _ -> Listed
    end.

%% Whether the record lists more than one address.
-spec has_other_addresses(epmesh_codec:raw()) -> boolean().
has_other_addresses(Record) ->
    <<Count:32, _/bits>> = address_lists(Record),
    Count > 0.

%% Whether the record has host_addresses.
-spec is_in_doubt(epmesh_codec:raw()) -> boolean().
is_in_doubt(Record) ->
    {_Others, Rest} = list(address_lists(Record), fun epmesh_fields:string_field/1),
    element(1, host_addresses(Rest)) =/= [].

%% Each lookup reads these lists, and decoding the whole record would take as long as the rest of a
%% lookup. So this only skips the earlier fields of node_fields/1.
address_lists(<<N:16, _Node:N/binary, _HostIs, A:16, _Address:A/binary, _:40, Rest/bits>>) ->
    <<_:14/binary, _MayAsk, L:16, _Local:L/binary, _Explicit, Lists/bits>> =
        skip_creation(skip_peer(Rest)),
    Lists.

%% COMPAT(0.10.0): it does not send this list.
host_addresses(<<>>) -> {[], <<>>};
host_addresses(Bytes) -> list(Bytes, fun epmesh_fields:string_field/1).

skip_peer(<<0, Rest/bits>>) -> Rest;
skip_peer(<<1, Size:16, _:Size/binary, Rest/bits>>) -> Rest.

skip_creation(<<0, Rest/bits>>) -> Rest;
skip_creation(<<1, _:32, Rest/bits>>) -> Rest.

node_fields(Record) ->
    {Node, R1} = string_field(Record),
    {HostIs, R2} = choice(R1, [verified, assumed]),
    {Address, R3} = string_field(R2),
    {Port, R4} = u16(R3),
    {Type, R5} = u8(R4),
    {Source, R6} = choice(R5, [live, adopted, mapping, static]),
    {State, R7} = choice(R6, [up, orphaned]),
    {Peer, R8} = optional_field(R7, fun epmesh_fields:string_field/1),
    {Creation, R9} = optional_field(R8, fun epmesh_fields:u32/1),
    {Since, R10} = i64(R9),
    {Highest, R11} = u16(R10),
    {_Lowest, R12} = u16(R11),
    {_Protocol, R13} = u8(R12),
    {Rank, R14} = choice(R13, [sole, winner, loser]),
    {MayAsk, R15} = bool(R14),
    {Local, R16} = string_field(R15),
    {IsExplicit, R17} = bool(R16),
    {Others, R18} = list(R17, fun epmesh_fields:string_field/1),
    Info = #{
        node => Node,
        address => address(Address),
        port => Port,
        version => version(Highest),
        source => Source,
        state => State,
        type => type(Type),
        host_is => HostIs,
        peer => Peer,
        creation => Creation,
        since => Since,
        conflicting => Rank =/= sole,
        may_ask => MayAsk
    },
    WithOthers = with_addresses(other_addresses, Others, explicit_host(IsExplicit, Info)),
    {OfHost, R19} = host_addresses(R18),
    {drained(R19, with_addresses(host_addresses, OfHost, WithOthers)), Local}.

%% Of a node's cluster state, the client needs only this kind.
drained(<<1, ?DRAINED, _/bits>>, Info) -> Info#{drained => true};
drained(_State, Info) -> Info.

explicit_host(true, Info) -> Info#{explicit_host => true};
explicit_host(false, Info) -> Info.

with_addresses(_Key, [], Info) ->
    Info;
with_addresses(Key, Texts, Info) ->
    case [Address || Address <- lists:map(fun address/1, Texts), is_tuple(Address)] of
        [] -> Info;
        Addresses -> Info#{Key => Addresses}
    end.

%% The handshake version to start with: nodes before OTP 23 only speak 5.
version(Highest) when Highest >= 6 -> 6;
version(_) -> 5.

type(?NORMAL) -> normal;
type(72) -> hidden;
type(Other) -> malformed("node type ~b (expected: 77 or 72)", [Other]).

-spec peer(binary()) -> {epmesh_codec:peer(), Rest :: binary()}.
peer(Bytes) ->
    {Record, Rest} = record(Bytes),
    {Id, R1} = string_field(Record),
    {Hosts, R2} = list(R1, fun epmesh_fields:string_field/1),
    {State, R3} = choice(R2, [up, orphaned, left, quarantined]),
    {Advertise, R4} = list(R3, fun epmesh_fields:string_field/1),
    {_EpmdPort, R5} = u16(R4),
    {_GossipAddress, R6} = string_field(R5),
    {_Version, R7} = string_field(R6),
    {_Incarnation, R8} = i64(R7),
    {_Names, R9} = u32(R8),
    {_LastHeard, R10} = optional_field(R9, fun epmesh_fields:i64/1),
    {Self, R11} = bool(R10),
    Peer = #{id => Id, hosts => Hosts, advertise => Advertise, state => State, self => Self},
    case u16(R11) of
        {0, _} -> {Peer, Rest};
        {_RelayPort, _} -> {Peer#{has_relay => true}, Rest}
    end.

-spec mapping(binary()) -> {epmesh_codec:mapping(), Rest :: binary()}.
mapping(Bytes) ->
    {Record, Rest} = record(Bytes),
    {Node, R1} = string_field(Record),
    {Host, R2} = optional_field(R1, fun epmesh_fields:string_field/1),
    {Variant, R3} = variant_fields(R2),
    {Conflicts, _} = list(R3, fun variant/1),
    {Variant#{node => Node, host => Host, conflicts => Conflicts}, Rest}.

variant(Bytes) ->
    {Record, Rest} = record(Bytes),
    {Variant, _} = variant_fields(Record),
    {Variant, Rest}.

variant_fields(Bytes) ->
    {Address, R1} = string_field(Bytes),
    {Port, R2} = u16(R1),
    {Writer, R3} = optional_field(R2, fun epmesh_fields:string_field/1),
    {When, R4} = i64(R3),
    {#{address => address(Address), port => Port, writer => Writer, since => When}, R4}.

%% An address literal as an inet address, otherwise the host name that the peer sent instead.
-spec address(binary()) -> inet:ip_address() | string().
address(Text) ->
    String = binary_to_list(Text),
    case inet:parse_strict_address(String) of
        {ok, Address} -> Address;
        {error, einval} -> String
    end.

%% Whether a peer's host has this address. If not, a node at that address is in a container.
-spec has_address(#{hosts := [binary()], advertise := [binary()], _ => _}, inet:ip_address()) ->
    boolean().
has_address(#{hosts := Hosts, advertise := Advertised}, Address) ->
    lists:member(Address, lists:map(fun address/1, Advertised ++ Hosts)).
