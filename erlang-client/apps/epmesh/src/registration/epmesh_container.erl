%% Finds the nodes of this node's own container, without asking the peer (the epmesh daemon). The
%% same applies on a host without a peer, so "container" stands for both in this module.
%%
%% Such a node also registers with the epmd on its loopback (epmesh_local_registration). EPMD knows
%% only the part of a name before the @, so the registration's Extra field holds the full name and
%% the address to connect to.
-module(epmesh_container).

-export([extra/1, find/1, is_reserved/1, is_private_name/1, names/0, connect/0]).
-export([has_erlangs_epmd/0]).

-import(epmesh_times, [ms/1]).

%% Builds the Extra field of this node's EPMD registration: its full name, a space and its address.
-spec extra(Node :: binary()) -> binary().
extra(Node) ->
    Address =
        case application:get_env(kernel, inet_dist_use_interface, any) of
            Any when is_atom(Any); Any =:= {0, 0, 0, 0}; Any =:= {0, 0, 0, 0, 0, 0, 0, 0} ->
                {127, 0, 0, 1};
            Bound ->
                Bound
        end,
    iolist_to_binary([Node, $\s, inet:ntoa(Address)]).

%% Where the node with this full name listens, if it runs in this container.
-spec find(binary()) -> epmesh_names:endpoint() | undefined.
find(Node) ->
    [Name | _] = binary:split(Node, <<"@">>),
    case ask(<<(byte_size(Name) + 1):16, $z, Name/binary>>) of
        {ok, <<$w, 0, Port:16, _:16, Highest:16, _:16, Size:16, _:Size/binary, _:16, X/bits>>} ->
            case address(Node, binary:split(X, <<" ">>)) of
                {ok, Address} -> {Address, Port, max(5, min(6, Highest))};
                _ -> undefined
            end;
        _ ->
            undefined
    end.

address(Node, [Node, Address]) -> inet:parse_strict_address(binary_to_list(Address));
address(_Node, [_OtherNode, _]) -> false;
address(Node, _WithoutTheClient) -> has_own_host(Node) andalso {ok, {127, 0, 0, 1}}.

has_own_host(Node) ->
    epmesh_this_host:is_own_host(lists:last(binary:split(Node, <<"@">>))).

%% Whether Node must be looked up only in this container. A tool, such as a release's rpc command,
%% targets its own container's node even while that node is down. Release scripts name a tool after
%% its target, as in rpc-1f3a-app@web.
-spec is_reserved(binary()) -> boolean().
is_reserved(Node) ->
    IsNamedAfter = lists:suffix(
        [$- | binary_to_list(Node)], binary_to_list(epmesh_self:name())
    ),
    epmesh_situation:is_tool() andalso
        (has_own_host(Node) orelse IsNamedAfter andalso not runs_with_another_host(Node)).

%% Whether this container has a node with the same short name but another host part. If so, the user
%% has deliberately pointed the tool at another replica.
runs_with_another_host(Node) ->
    [Name | _] = binary:split(Node, <<"@">>),
    case names() of
        {ok, Names} ->
            lists:keymember(unicode:characters_to_list(Name), 1, Names) andalso
                find(Node) =:= undefined;
        {error, _} ->
            false
    end.

%% Whether this VM is in a container, and Node has a loopback host, so that any container could use
%% the same name.
-spec is_private_name(binary()) -> boolean().
is_private_name(Node) ->
    not epmesh_situation:fact(shares_loopback) andalso
        epmesh_text:means_loopback(lists:last(binary:split(Node, <<"@">>))).

%% Lists the container's nodes. If no epmd listens, there are none, because the first node would
%% have started one.
-spec names() -> {ok, [{string(), inet:port_number()}]} | {error, term()}.
names() ->
    case ask(<<1:16, $n>>) of
        {ok, <<_EpmdPort:32, Lines/bits>>} ->
            {ok, [
                {unicode:characters_to_list(Name), binary_to_integer(Port)}
             || <<"name ", Line/bits>> <- binary:split(Lines, <<"\n">>, [global]),
                [Name, Port] <- [binary:split(Line, <<" at port ">>)]
            ]};
        {ok, _} -> {error, closed};
        {error, econnrefused} -> {ok, []};
        {error, _} = Error -> Error
    end.

%% Whether the epmd on loopback is Erlang's own, which unlike epmesh_local_epmd answers DUMP_REQ.
-spec has_erlangs_epmd() -> boolean().
has_erlangs_epmd() ->
    case ask(<<1:16, $d>>) of
        {ok, <<_EpmdPort:32, _/bits>>} -> true;
        _ -> false
    end.

%% Connects to the container's epmd.
-spec connect() -> {ok, gen_tcp:socket()} | {error, term()}.
connect() ->
    Options = [inet, binary, {active, false}],
    gen_tcp:connect({127, 0, 0, 1}, epmesh_connector:epmd_port(), Options, ms(local_answer)).

ask(Request) ->
    case connect() of
        {ok, Socket} ->
            %% If sending fails, the read below fails too.
            _ = gen_tcp:send(Socket, Request),
            Answer = read_all(Socket, <<>>),
            ok = gen_tcp:close(Socket),
            Answer;
        {error, _} = Error ->
            Error
    end.

read_all(Socket, Received) ->
    case gen_tcp:recv(Socket, 0, ms(local_answer)) of
        {ok, Data} -> read_all(Socket, <<Received/binary, Data/binary>>);
        {error, closed} -> {ok, Received};
        {error, _} = Error -> Error
    end.
