%% The fields of the mesh session, for the codecs. Each reader returns its value and the remaining
%% bytes, or throws {malformed, Text}.
-module(epmesh_fields).

-export([record/1, string_field/1, optional_field/2, list/2, choice/2, bool/1]).
-export([u8/1, u16/1, u32/1, i64/1, malformed/2]).
-export([string/1, optional/2]).

-type read(T) :: {T, Rest :: binary()}.
-type reader(T) :: fun((binary()) -> read(T)).

-spec record(binary()) -> read(binary()).
record(<<Size:32, Record:Size/binary, Rest/bits>>) -> {Record, Rest};
record(Bytes) -> short("record", Bytes).

-spec string_field(binary()) -> read(binary()).
string_field(<<Length:16, Text:Length/binary, Rest/bits>>) ->
    case unicode:characters_to_binary(Text) of
        Text -> {Text, Rest};
        _ -> malformed("string of ~b bytes (expected: UTF-8)", [Length])
    end;
string_field(Bytes) ->
    short("string", Bytes).

-spec optional_field(binary(), reader(T)) -> read(T | undefined).
optional_field(<<0, Rest/bits>>, _Read) -> {undefined, Rest};
optional_field(<<1, Rest/bits>>, Read) -> Read(Rest);
optional_field(<<Other, _/bits>>, _Read) -> malformed("present: ~b (expected: 0, 1)", [Other]);
optional_field(<<>>, _Read) -> short("optional", <<>>).

%% Reads a list with a 32-bit count. A count larger than the data makes the list malformed.
-spec list(binary(), reader(T)) -> read([T]).
list(<<Count:32, Rest/bits>>, Read) -> list(Count, Rest, Read, []);
list(Bytes, _Read) -> short("list", Bytes).

list(0, Rest, _Read, Read1) ->
    {lists:reverse(Read1), Rest};
list(Count, Bytes, Read, Read1) ->
    {Element, Rest} = Read(Bytes),
    list(Count - 1, Rest, Read, [Element | Read1]).

-spec choice(binary(), [T, ...]) -> read(T).
choice(<<Index, Rest/bits>>, Values) when Index < length(Values) ->
    {lists:nth(Index + 1, Values), Rest};
choice(<<Index, _/bits>>, Values) ->
    malformed("~b (expected: 0..~b)", [Index, length(Values) - 1]);
choice(<<>>, _Values) ->
    short("value", <<>>).

-spec bool(binary()) -> read(boolean()).
bool(Bytes) -> choice(Bytes, [false, true]).

-spec u8(binary()) -> read(byte()).
u8(<<N, Rest/bits>>) -> {N, Rest};
u8(Bytes) -> short("8 bits", Bytes).

-spec u16(binary()) -> read(0..16#ffff).
u16(<<N:16, Rest/bits>>) -> {N, Rest};
u16(Bytes) -> short("16 bits", Bytes).

-spec u32(binary()) -> read(0..16#ffffffff).
u32(<<N:32, Rest/bits>>) -> {N, Rest};
u32(Bytes) -> short("32 bits", Bytes).

-spec i64(binary()) -> read(integer()).
i64(<<N:64/signed, Rest/bits>>) -> {N, Rest};
i64(Bytes) -> short("64 bits", Bytes).

-spec short(string(), binary()) -> no_return().
short(What, Bytes) -> malformed("~s: the body ends ~b bytes on", [What, byte_size(Bytes)]).

-spec malformed(string(), [term()]) -> no_return().
malformed(Format, Values) -> throw({malformed, iolist_to_binary(io_lib:format(Format, Values))}).

%% Writers.

-spec string(binary()) -> binary().
string(Text) when byte_size(Text) =< 16#ffff ->
    <<(byte_size(Text)):16, Text/binary>>.

-spec optional(T | undefined, fun((T) -> binary())) -> binary().
optional(undefined, _Write) -> <<0>>;
optional(Value, Write) -> <<1, (Write(Value))/binary>>.
