%% HMAC-MD5 (RFC 2104), since a release may lack the application crypto. HMAC does not depend on
%% collision resistance, which MD5 has lost.
-module(epmesh_hmac).

-export([md5/2]).

-spec md5(Key :: <<_:128>>, iodata()) -> <<_:128>>.
md5(<<_:128>> = Key, Message) ->
    Block = binary_to_list(Key) ++ lists:duplicate(48, 0),
    Inner = erlang:md5([[Byte bxor 16#36 || Byte <- Block], Message]),
    erlang:md5([[Byte bxor 16#5c || Byte <- Block], Inner]).
