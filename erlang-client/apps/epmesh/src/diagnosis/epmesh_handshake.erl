%% The distribution handshake on a plain socket, to find out why a node rejects this one. This
%% node's own distribution takes no part in it.
%%
%% A node proves its cookie only in the last message, and then counts the other side as connected.
%% So the handshake runs as a hidden node under a name of its own, and disconnects after one
%% request: only monitors of hidden nodes see it. Under this node's name, even half a handshake
%% would make a simultaneous attempt of distribution fail, and a whole one would replace a
%% connection.
%%
%% A node keeps every name that it receives as an atom until it stops, so all nodes of a host share
%% one small set of names. A handshake starts with the first name, and takes the next one only if
%% another handshake is using it. The peer's class ProbeName explains the leading - of the names.
-module(epmesh_handshake).

-export([check/4]).

-export_type([endpoint/0, transport/0, result/0]).

-import(epmesh_times, [ms/1]).

%% The flags that OTP 25 to 29 require. Without PUBLISHED (1) this is a hidden node.
-define(FLAGS, 16#407070f94).
-define(TLS_ALERT, 21).
%% Tags of distribution's messages, and of the external term format.
-define(PASS_THROUGH, 112).
-define(REG_SEND, 6).
-define(NEW_PID, 88).
-define(ATOM, 118).
%% How many handshakes for one purpose a node can have with one host at the same time.
-define(NAME_LIMIT, 32).

-type endpoint() :: {inet:ip_address(), inet:port_number()}.
%% With TLS: the host name that the certificate must have.
-type transport() :: tcp | {tls, Host :: string()}.
-type result() ::
    accepted
    | wrong_cookie
    %% The node has this node's cookie, but expects another one from this node's name.
    | cookie_for_caller
    | not_allowed
    | {other_node, binary()}
    %% The node answered a clear-text handshake with a TLS alert.
    | speaks_tls
    | {tls_failed, Reason :: term()}
    | no_answer
    | {no_connection, Reason :: term()}.

%% The module that sends and receives, its socket, and the size of a message's length field.
-type link() :: {module(), Socket :: term(), LengthBits :: 16 | 32}.

%% A probe ends at the node's challenge, and a diagnose handshake goes on to prove the cookie.
-type name() :: {Purpose :: probe | diagnose, Number :: non_neg_integer()}.

%% Checks that Node accepts the cookie that this node has for it. The cookie is not used if a node
%% with another name answers.
%%
%% The first connection goes to Endpoint. FindAgain gives the endpoint for each further one, because
%% an endpoint that leads through the peer accepts only one connection.
%%
%% The node is identified first, so that a later disconnect cannot mean that another program or an
%% allow list is at the port.
-spec check(Node :: binary(), endpoint(), FindAgain :: fun(() -> endpoint()), transport()) ->
    result().
check(Node, Endpoint, FindAgain, Transport) ->
    case try_names({probe, 0}, Node, Endpoint, FindAgain, Transport) of
        accepted -> try_names({diagnose, 0}, Node, FindAgain(), FindAgain, Transport);
        Failure -> Failure
    end.

-spec try_names(name(), binary(), endpoint(), fun(() -> endpoint()), transport()) -> result().
try_names({Purpose, Number} = Name, Node, Endpoint, FindAgain, Transport) ->
    case with_link(Endpoint, Transport, fun(Link) -> handshake(Link, Name, Node) end) of
        in_use when Number + 1 < ?NAME_LIMIT ->
            try_names({Purpose, Number + 1}, Node, FindAgain(), FindAgain, Transport);
        in_use ->
            no_answer;
        Result ->
            Result
    end.

-spec handshake(link(), name(), Node :: binary()) -> result() | in_use.
handshake({Module, _Socket, _Bits} = Link, {Purpose, _} = Name, Node) ->
    Text = text(Name),
    %% If sending fails, receiving fails too, and reports a more useful reason.
    _ = send(Link, <<$N, ?FLAGS:64, 0:32, (byte_size(Text)):16, Text/binary>>),
    case recv(Link) of
        {ok, <<"sok", _OrSimultaneous/bits>>} -> answer_challenge(Link, Name, Node, recv(Link));
        {ok, Status} when Status =:= <<"snok">>; Status =:= <<"salive">> -> in_use;
        {ok, <<"snot_allowed">>} -> not_allowed;
        {ok, _} -> no_answer;
        %% A node sends no status if the name is connected and a third handshake has asked for it.
        {error, closed} when Purpose =:= diagnose -> in_use;
        %% A TLS node closes silently if our certificate names no host on its allow list.
        {error, closed} when Module =/= gen_tcp -> not_allowed;
        {error, closed} -> no_answer;
        {error, Result} -> Result
    end.

%% The name has this node's host part, because the other node's allow list may name hosts.
-spec text(name()) -> binary().
text({Purpose, Number}) ->
    Host = lists:last(binary:split(atom_to_binary(node(), utf8), <<"@">>)),
    iolist_to_binary(io_lib:format("-epmesh-~s-~b@~s", [Purpose, Number, Host])).

answer_challenge(
    Link, Name, Node, {ok, <<$N, _:64, Theirs:32, _:32, Size:16, Found:Size/binary, _/bits>>}
) ->
    case to_utf8(Found) of
        Node when element(1, Name) =:= probe -> accepted;
        Node -> prove_cookie(Link, Name, Node, Theirs);
        Other -> {other_node, Other}
    end;
answer_challenge(_Link, _Name, _Node, _NoChallenge) ->
    no_answer.

%% Nodes write their names in Latin-1.
to_utf8(Name) ->
    <<<<Char/utf8>> || <<Char>> <= Name>>.

%% A node that has another cookie closes the connection without an answer.
prove_cookie({Module, Socket, Bits} = Link, Name, Node, Theirs) ->
    {Ours, _} = rand:uniform_s(16#ffffffff, rand:seed_s(exsss)),
    Expected = digest(Node, Ours),
    _ = send(Link, <<$r, Ours:32, (digest(Node, Theirs))/binary>>),
    case Module:recv(Socket, Bits div 8 + 17, ms(handshake)) of
        {ok, <<17:Bits, $a, Expected:16/binary>>} -> compare_cookies(Link, Name);
        {ok, _} -> wrong_cookie;
        {error, timeout} -> no_answer;
        {error, _Closed} -> wrong_cookie
    end.

%% The node has accepted the cookie under the name of the check, but may have another one for this
%% node's own name. So the node is asked to compare the two, and no cookie crosses the network. A
%% node without the RPC server rex does not answer, and is taken to have one cookie.
-spec compare_cookies(link(), name()) -> accepted | cookie_for_caller.
compare_cookies({Module, Socket, _Bits}, Name) ->
    Text = text(Name),
    Cookie = fun(Of) ->
        {call, 0, {remote, 0, {atom, 0, auth}, {atom, 0, get_cookie}}, [{atom, 0, Of}]}
    end,
    Comparison = {op, 0, '=:=', Cookie(node()), Cookie(binary_to_atom(Text, utf8))},
    From = binary_to_term(<<131, ?NEW_PID, ?ATOM, (byte_size(Text)):16, Text/binary, 1:32, 0:64>>),
    Control = term_to_binary({?REG_SEND, From, '', rex}),
    Request = term_to_binary({From, {call, erl_eval, expr, [Comparison, []], user}}),
    _ = send({Module, Socket, 32}, <<?PASS_THROUGH, Control/binary, Request/binary>>),
    case recv_term({Module, Socket, 32}) of
        {rex, {value, false, _}} -> cookie_for_caller;
        _ -> accepted
    end.

%% The term of the next message of distribution.
-spec recv_term(link()) -> term().
recv_term(Link) ->
    case recv(Link) of
        {ok, <<?PASS_THROUGH, Terms/binary>>} ->
            try
                {_Control, Size} = binary_to_term(Terms, [safe, used]),
                binary_to_term(binary_part(Terms, Size, byte_size(Terms) - Size), [safe])
            catch
                error:badarg -> unreadable
            end;
        _ ->
            no_answer
    end.

digest(Node, Challenge) ->
    erlang:md5([atom_to_list(cookie(Node)), integer_to_list(Challenge)]).

%% A node whose name is not an atom yet cannot have a per-node cookie, so the default applies.
cookie(Node) ->
    try binary_to_existing_atom(Node, utf8) of
        Atom -> auth:get_cookie(Atom)
    catch
        error:badarg -> auth:get_cookie(node())
    end.

send({Module, Socket, Bits}, Message) ->
    Module:send(Socket, <<(byte_size(Message)):Bits, Message/binary>>).

-spec recv(link()) -> {ok, binary()} | {error, result() | closed}.
recv({Module, Socket, Bits}) ->
    case Module:recv(Socket, Bits div 8, ms(handshake)) of
        {ok, <<?TLS_ALERT, 3>>} ->
            {error, speaks_tls};
        {ok, <<Size:Bits>>} when Size > 0, Size =< 2048 ->
            case Module:recv(Socket, Size, ms(handshake)) of
                {ok, Message} -> {ok, Message};
                {error, _} -> {error, no_answer}
            end;
        %% With TLS 1.3 a server rejects a certificate after the client's handshake has ended.
        {error, {tls_alert, _} = Alert} ->
            {error, tls_failed(Alert)};
        {error, closed} ->
            {error, closed};
        _ ->
            {error, no_answer}
    end.

with_link({Address, Port}, Transport, Use) ->
    Given = application:get_env(kernel, inet_dist_connect_options, []),
    case gen_tcp:connect(Address, Port, Given ++ [binary, {active, false}], ms(dial)) of
        {ok, Socket} ->
            try
                case Transport of
                    tcp -> Use({gen_tcp, Socket, 16});
                    {tls, Host} -> with_tls(ssl, Socket, Host, Use)
                end
            after
                gen_tcp:close(Socket)
            end;
        {error, Reason} ->
            {no_connection, Reason}
    end.

%% The module ssl is passed as an argument, to avoid a static dependency on that application. Any
%% node that uses TLS distribution has it.
with_tls(Ssl, Socket, Host, Use) ->
    Ours = [{server_name_indication, Host}, {log_level, none}],
    Theirs = tls_options(inet_tls_dist),
    Options = [Option || {Key, _} = Option <- Ours, not lists:keymember(Key, 1, Theirs)] ++ Theirs,
    case Ssl:connect(Socket, Options, ms(tls)) of
        {ok, Encrypted} ->
            try
                Use({Ssl, Encrypted, 32})
            after
                Ssl:close(Encrypted)
            end;
        {error, Reason} when Reason =:= timeout; Reason =:= closed ->
            no_answer;
        {error, Reason} ->
            tls_failed(Reason)
    end.

tls_failed({tls_alert, {Alert, _Text}}) -> {tls_failed, Alert};
%% Report only the option's name, because its value may be a password or a key.
tls_failed({options, Option}) when is_tuple(Option) -> {tls_failed, {option, element(1, Option)}};
tls_failed(Reason) -> {tls_failed, Reason}.

%% The options with which distribution connects. OTP 25 and older do not export them.
tls_options(Dist) ->
    case erlang:function_exported(Dist, get_ssl_client_options, 0) of
        true ->
            Dist:get_ssl_client_options();
        false ->
            Given = configured_tls_options(),
            Versions = [{versions, ['tlsv1.2']} || not lists:keymember(versions, 1, Given)],
            [{erl_dist, true} | Versions ++ Given]
    end.

configured_tls_options() ->
    case {from_options_file(ets:whereis(ssl_dist_opts)), init:get_argument(ssl_dist_opt)} of
        {[{client, Options}], _} -> Options;
        {_, {ok, Flags}} -> from_flags(lists:append(Flags));
        {_, error} -> []
    end.

from_options_file(undefined) -> [];
from_options_file(Table) -> ets:lookup(Table, client).

from_flags(["client_verify", Value | Rest]) ->
    [{verify, list_to_atom(Value)} | from_flags(Rest)];
from_flags(["client_" ++ Key, Value | Rest]) when
    Key =:= "certfile"; Key =:= "keyfile"; Key =:= "cacertfile"; Key =:= "password"
->
    [{list_to_atom(Key), Value} | from_flags(Rest)];
from_flags([_, _ | Rest]) ->
    from_flags(Rest);
from_flags(_) ->
    [].
