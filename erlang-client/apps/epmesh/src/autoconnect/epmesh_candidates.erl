%% The names by which this node may dial an entry of the mesh.
%%
%% EPMD registers only the part before the @. A peer asks the node for the rest, but a node with
%% TLS does not tell, so its entry keeps an assumed host part. The nodes of a cluster are usually
%% named alike, so the best guess has the form of this node's own host part.
-module(epmesh_candidates).

-export([caller/1, names/2, is_assumed/1, is_other_kind/1]).

-export_type([caller/0]).

-import(epmesh_times, [ms/1]).

%% The maximum length of an atom. Longer names can be registered, but cannot belong to a real node.
-define(MAX_CHARACTERS, 255).

%% The connecting node, the id of its peer, and the host names of all peers. The host names are
%% fetched only if they are needed to guess a host part.
-type caller() :: #{
    node := binary(),
    longnames := boolean(),
    peer := binary() | undefined,
    hosts := #{Peer :: binary() => [binary()]}
}.

%% Describes this node, for dialling these entries.
-spec caller([epmesh:entry()]) -> caller().
caller(Entries) ->
    Node = atom_to_binary(node(), utf8),
    [_, Host] = split(Node),
    Peers = peers(form(Host) =:= qualified andalso lists:any(fun is_assumed/1, Entries)),
    #{
        node => Node,
        longnames => net_kernel:longnames() =:= true,
        peer => maps:get(peer, epmesh_session:info(), undefined),
        hosts => maps:from_list([{Id, Hosts} || #{id := Id, hosts := Hosts} <- Peers])
    }.

peers(_AreNeeded = false) -> [];
peers(true) -> epmesh_directory:peers(ms(candidates)).

-spec is_assumed(epmesh:entry()) -> boolean().
is_assumed(#{host_is := HostIs, source := Source}) ->
    HostIs =:= assumed andalso (Source =:= live orelse Source =:= adopted).

%% Whether the name is known to be short while this node uses long ones, or the reverse.
-spec is_other_kind(epmesh:entry()) -> boolean().
is_other_kind(#{node := Node} = Entry) ->
    [_, Host] = split(Node),
    not is_assumed(Entry) andalso not is_legal(Host, net_kernel:longnames() =:= true).

%% The names to try for an entry, likeliest first. Returns [] for the caller's own entry, and omits
%% names that distribution would reject, such as long names on a node with short names.
-spec names(epmesh:entry(), caller()) -> [binary()].
names(#{node := Node} = Entry, #{node := Own, longnames := Long} = Caller) ->
    [Short, Listed] = split(Node),
    Guesses =
        case is_assumed(Entry) of
            true -> guesses(Listed, Entry, Caller);
            false -> []
        end,
    Hosts = Guesses ++ ([Listed] -- Guesses),
    Names = [<<Short/binary, $@, Host/binary>> || Host <- Hosts, is_legal(Host, Long)],
    case lists:member(Own, Names) of
        true -> [];
        false -> [N || N <- Names, length(unicode:characters_to_list(N)) =< ?MAX_CHARACTERS]
    end.

guesses(_Listed, #{peer := Peer}, #{peer := Peer, node := Own}) ->
    tl(split(Own));
guesses(Listed, #{peer := Peer, address := Address}, #{node := Own, hosts := Hosts}) ->
    [_, OwnHost] = split(Own),
    case {form(OwnHost), form(Listed)} of
        {Same, Same} ->
            [];
        {address, _} ->
            [list_to_binary(inet:ntoa(Address)) || is_tuple(Address)];
        {short, Form} ->
            [hd(binary:split(Listed, <<".">>)) || Form =:= qualified];
        {qualified, Form} ->
            [_, Domain] = binary:split(OwnHost, <<".">>),
            Alike = [<<Listed/binary, $., Domain/binary>> || Form =:= short],
            Alike ++ ([H || H <- maps:get(Peer, Hosts, []), form(H) =:= qualified] -- Alike)
    end.

is_legal(Host, true) -> form(Host) =/= short;
is_legal(Host, false) -> not has_dot(Host).

form(Host) ->
    case {inet:parse_strict_address(binary_to_list(Host)), has_dot(Host)} of
        {{ok, _}, _} -> address;
        {_, true} -> qualified;
        {_, false} -> short
    end.

has_dot(Host) -> binary:match(Host, <<".">>) =/= nomatch.

split(Node) -> binary:split(Node, <<"@">>).
