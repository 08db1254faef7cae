%% Decodes what a relay sends on the TCP connection (the cable) of a resumable stream: the other
%% node's bytes in chunks, optionally followed by a notice that says why the cable has ended.
%%
%%   chunk    length:32 bytes
%%   notice   0 closed, 0xfffffffe lost, 0xffffffff reset, in place of a length
-module(epmesh_chunks).

-export([new/0, read/2, recv/4]).

-export_type([reader/0, notice/0, input/0]).

%% The other node's socket was closed or lost, or a rule has reset the cable.
-type notice() :: closed | lost | reset.
%% The decoder's state: the bytes of an incomplete length field, the number of bytes left in the
%% current chunk, or the final notice.
-type reader() :: binary() | pos_integer() | notice().
%% The payload that was decoded but not consumed yet, and the decoder's state.
-type input() :: {[binary()], reader()}.

-spec new() -> reader().
new() -> <<>>.

-spec read(binary(), reader()) -> input().
read(Bytes, Reader) ->
    read(Bytes, Reader, []).

read(Bytes, Reader, Pieces) when Bytes =:= <<>>; is_atom(Reader) ->
    {lists:reverse(Pieces), Reader};
read(Bytes, Left, Pieces) when is_integer(Left), byte_size(Bytes) < Left ->
    read(<<>>, Left - byte_size(Bytes), [Bytes | Pieces]);
read(Bytes, Left, Pieces) when is_integer(Left) ->
    {Piece, Rest} = split_binary(Bytes, Left),
    read(Rest, <<>>, [Piece | Pieces]);
read(<<Length:32, Rest/bits>>, <<>>, Pieces) ->
    read(Rest, header(Length), Pieces);
read(Start, <<>>, Pieces) ->
    read(<<>>, Start, Pieces);
read(Bytes, Start, Pieces) ->
    read(iolist_to_binary([Start, Bytes]), <<>>, Pieces).

header(0) -> closed;
header(16#fffffffe) -> lost;
header(16#ffffffff) -> reset;
header(Length) -> Length.

%% Reads Size bytes of payload, first from the buffered input and then from a passive socket.
-spec recv(gen_tcp:socket(), non_neg_integer(), input(), timeout()) ->
    {ok, binary(), input()} | {error, notice() | timeout | inet:posix()}.
recv(Socket, Size, {Pieces, Reader}, Timeout) ->
    case iolist_size(Pieces) >= Size of
        true ->
            {Bytes, Rest} = split_binary(iolist_to_binary(Pieces), Size),
            {ok, Bytes, {[Rest], Reader}};
        false when is_atom(Reader) ->
            {error, Reader};
        false ->
            case gen_tcp:recv(Socket, 0, Timeout) of
                {ok, New} -> recv(Socket, Size, read(New, Reader, lists:reverse(Pieces)), Timeout);
                {error, _} = Error -> Error
            end
    end.
