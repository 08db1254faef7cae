%% The API of the epmdpxy library, which cuts the connections ("cables") between nodes in tests. The
%% proxy is an epmesh daemon (a peer) with `relay = all`. Nodes need no change.
%%
%% As in epmdpxy, a name without a host belongs to this host, and a cut lasts until it is fixed.
-module(epmdpxy).

-export([start/0, start/1, start/2, cut_cables/2, fix_cables/2, status/0]).

-export_type([status/0]).

%% Which node connected to which, and the effects on traffic to the target and back.
-type status() :: [
    {Source :: binary(), Target :: binary(), {epmesh_codec:effect(), epmesh_codec:effect()}}
].

%% Starts nothing: checks that the proxy, a peer, answers on epmd's port.
-spec start() -> {ok, []} | {error, epmesh:reason()}.
start() ->
    case epmesh:cables() of
        {error, _} = Error -> Error;
        _ -> {ok, []}
    end.

%% Like start/0 for a peer at another port, which this module's functions use from then on.
-spec start(inet:port_number()) -> {ok, []} | {error, epmesh:reason()}.
start(Port) when is_integer(Port), Port >= 1, Port =< 65535 ->
    %% Keep an existing EPMESH_PEER, which may name a peer on another host.
    case os:getenv("EPMESH_PEER", "") of
        "" -> os:putenv("EPMESH_PEER", "127.0.0.1:" ++ integer_to_list(Port));
        _Given -> true
    end,
    start();
start(Port) ->
    {error, {bad_port, Port}}.

%% Like start/1, and also starts distribution. The VM must run with ERL_EPMD_PORT=Port or
%% -epmd_port.
-spec start(node(), inet:port_number()) -> ok | {error, term()}.
start(Name, Port) when is_atom(Name) ->
    case {epmesh_connector:epmd_port(), start(Port)} of
        {Port, {ok, _}} -> start_node(Name);
        {_, {error, _} = Error} -> Error;
        {Other, _} -> {error, {epmd_port, Other}}
    end.

start_node(Name) ->
    Type =
        case lists:member($., atom_to_list(Name)) of
            true -> longnames;
            false -> shortnames
        end,
    case net_kernel:start([Name, Type]) of
        {ok, _} -> ok;
        {error, _} = Error -> Error
    end.

-spec cut_cables([epmesh:name()], [epmesh:name()]) -> ok | {error, epmesh:reason()}.
cut_cables(Left, Right) ->
    case epmesh:cut_cables(full(Left), full(Right), #{for => ever}) of
        {ok, _Warnings} -> ok;
        {error, _} = Error -> Error
    end.

-spec fix_cables([epmesh:name()], [epmesh:name()]) -> ok | {error, epmesh:reason()}.
fix_cables(Left, Right) ->
    epmesh:fix_cables(full(Left), full(Right)).

-spec status() -> status() | {error, epmesh:reason()}.
status() ->
    case epmesh:cables() of
        {error, _} = Error ->
            Error;
        Rows ->
            [
                {Source, Target, {To, From}}
             || {cable, #{
                    source := Source, target := Target, to_target := To, to_source := From
                }} <-
                    Rows
            ]
    end.

full(Names) -> [full_name(Name) || Name <- Names].

full_name(Name) ->
    case epmesh_text:to_binary(Name) of
        {ok, Text} ->
            case binary:match(Text, <<"@">>) of
                nomatch -> <<Text/binary, "@", (host())/binary>>;
                _ -> Text
            end;
        error ->
            Name
    end.

host() ->
    case binary:split(atom_to_binary(node(), utf8), <<"@">>) of
        [_, Host] when Host =/= <<"nohost">> ->
            Host;
        _ ->
            {ok, Host} = inet:gethostname(),
            list_to_binary(Host)
    end.
