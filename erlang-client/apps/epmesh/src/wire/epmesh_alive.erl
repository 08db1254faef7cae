%% Encodes and decodes EPMD's registration, as the peer's RequestCodec describes it.
-module(epmesh_alive).

-export([request/1, request/2, replaceable/1, reply/1]).

-type own() :: #{
    node := binary(), port := inet:port_number(), highest := 5..6, lowest := 5..6, _ => _
}.

-spec request(own()) -> binary().
request(Own) ->
    request(Own, <<>>).

-spec request(own(), Extra :: binary()) -> binary().
request(#{node := Node, port := Port, highest := Highest, lowest := Lowest}, Extra) ->
    %% EPMD registers only the part of the name before the @.
    [Name | _] = binary:split(Node, <<"@">>),
    Body = <<
        $x, Port:16, $M, 0, Highest:16, Lowest:16, (byte_size(Name)):16, Name/binary,
        (byte_size(Extra)):16, Extra/binary
    >>,
    <<(byte_size(Body)):16, Body/binary>>.

%% Builds a request that carries a new secret, with which a mesh session can later take over this
%% registration. Without a source of random numbers the secret is undefined. Such a node cannot have
%% resumable connections either, for which it would need the takeover.
-spec replaceable(own()) -> {Request :: binary(), Secret :: binary() | undefined}.
replaceable(Own) ->
    case epmesh_this_host:random() of
        {ok, <<Random:128>>} ->
            Secret = iolist_to_binary(io_lib:format("~32.16.0b", [Random])),
            {request(Own, <<"epmesh-resume:", Secret/binary>>), Secret};
        error ->
            {request(Own), undefined}
    end.

-spec reply(binary()) ->
    {ok, Creation :: non_neg_integer()} | taken | more | {error, {garbage_from_epmd, binary()}}.
reply(<<$v, 0, Creation:32>>) -> {ok, Creation};
reply(<<$y, 0, Creation:16>>) -> {ok, Creation};
reply(<<$v, _, _:32>>) -> taken;
reply(<<$y, _, _:16>>) -> taken;
reply(<<$v, _/bits>> = Short) when byte_size(Short) < 6 -> more;
reply(<<$y, _/bits>> = Short) when byte_size(Short) < 4 -> more;
reply(<<>>) -> more;
reply(Garbage) -> {error, {garbage_from_epmd, Garbage}}.
