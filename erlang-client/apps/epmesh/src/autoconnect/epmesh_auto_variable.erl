%% Reads the environment variable EPMESH_AUTO_CONNECT, which names the nodes to connect to.
-module(epmesh_auto_variable).

-export([applies/0, is_on/0, claim/0, skips/1, patterns/0]).

%% Whether the variable takes the place of the application's setting.
-spec applies() -> boolean().
applies() ->
    variable() =/= "" andalso epmesh_situation:fact(registers) andalso
        lists:member(net_kernel:epmd_module(), [epmesh_epmd, epmdless_client, epmdless_static]).

-spec is_on() -> boolean().
is_on() ->
    applies() andalso variable() =/= "false".

variable() ->
    string:trim(epmesh_private_variable:value("EPMESH_AUTO_CONNECT")).

-spec claim() -> true.
claim() ->
    epmesh_private_variable:claim("EPMESH_AUTO_CONNECT").

%% Whether EPMESH_AUTO_CONNECT ignores this node because it has a loopback name, such as
%% app@127.0.0.1, and this VM is in a container. Such names are not shared between hosts, so no peer
%% would notice that containers on two hosts use the same name.
-spec skips(Node :: binary()) -> boolean().
skips(Node) ->
    epmesh_container:is_private_name(Node) andalso applies().

-spec patterns() -> [string()].
patterns() ->
    case variable() of
        "true" -> ["*"];
        Text -> lists:filter(fun is_pattern/1, string:lexemes(Text, ", "))
    end.

is_pattern(Text) ->
    HasAny = fun(Characters) -> Text -- Characters =/= Text end,
    case HasAny("@*") andalso not HasAny("\"'[]") of
        true ->
            true;
        false ->
            logger:error(
                "epmesh: EPMESH_AUTO_CONNECT: ~ts matches no node (expected: patterns of full "
                "names, without quotes, such as web@*,worker@*).",
                [Text]
            ),
            false
    end.
