%% Converts names from users and the kernel to the wire's form.
-module(epmesh_text).

-export([to_binary/1, full_name/2, parse_node/1, parse_host/1, means_loopback/1]).

-export_type([text/0]).

-type text() :: atom() | string() | binary().

%% The full name made of a short one and a host part.
-spec full_name(term(), term()) -> {ok, binary()} | error.
full_name(Name, Host) ->
    case {to_binary(Name), to_binary(Host)} of
        {{ok, Short}, {ok, HostPart}} when Short =/= <<>>, HostPart =/= <<>> ->
            {ok, iolist_to_binary([Short, $@, HostPart])};
        _ ->
            error
    end.

%% Checks a full name, and returns it with its two parts.
-spec parse_node(term()) -> {ok, Full :: binary(), Short :: binary(), Host :: binary()} | error.
parse_node(Node) ->
    case to_binary(Node) of
        {ok, Full} ->
            case binary:split(Full, <<"@">>, [global]) of
                [Short, Host] when Short =/= <<>>, Host =/= <<>> -> {ok, Full, Short, Host};
                _ -> error
            end;
        error ->
            error
    end.

%% Converts a host name or an IP address to a binary.
-spec parse_host(term()) -> {ok, binary()} | {error, {bad_host, term()}}.
parse_host(Host) ->
    Text =
        case is_tuple(Host) of
            true -> inet:ntoa(Host);
            false -> Host
        end,
    case to_binary(Text) of
        {ok, Binary} when Binary =/= <<>> -> {ok, Binary};
        _ -> {error, {bad_host, Host}}
    end.

%% Converts an atom, string or binary to a UTF-8 binary. Returns error for other terms.
-spec to_binary(term()) -> {ok, binary()} | error.
to_binary(Text) when is_binary(Text) -> {ok, Text};
to_binary(Text) when is_atom(Text) -> {ok, atom_to_binary(Text, utf8)};
to_binary(Text) when is_list(Text) ->
    try unicode:characters_to_binary(Text) of
        Binary when is_binary(Binary) -> {ok, Binary};
        _ -> error
    catch
        error:badarg -> error
    end;
to_binary(_) ->
    error.

%% Whether the host part of a name stands for loopback.
-spec means_loopback(Host :: binary()) -> boolean().
means_loopback(<<"localhost">>) -> true;
means_loopback(<<"::1">>) -> true;
means_loopback(<<"127.", _/bits>> = Host) ->
    inet:parse_ipv4_address(binary_to_list(Host)) =/= {error, einval};
means_loopback(_) -> false.
