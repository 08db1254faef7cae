%% The reasons why a node cannot connect to another, and their texts.
-module(epmesh_causes).

-export([with_text/1]).

-export_type([cause/0, finding/0]).

-type cause() ::
    not_distributed
    | name_kind
    | unresolved_host
    | address_family
    | no_route
    | via
    | no_epmd
    | unknown_name
    | cut
    | port_closed
    | port_filtered
    | no_answer
    | tls_mismatch
    | tls_failed
    | other_node
    | not_allowed
    | cookie
    | auto_connect
    %% The causes below mean that the check was incomplete, not that connecting fails.
    | allow_list
    | cuts_unknown
    | not_beam
    | ask_nodes
    | old_release
    | other_protocol.

%% The other keys depend on the cause.
-type finding() :: #{cause := cause(), node := binary(), text := string(), atom() => term()}.

-spec with_text(#{cause := cause(), node := binary(), atom() => term()}) -> finding().
with_text(#{cause := Cause, node := Node} = Facts) ->
    {Format, Args} = text(Cause, Node, Facts),
    Facts#{text => lists:flatten([io_lib:format(Format, Args), container_hint(Facts)])}.

container_hint(#{container := Address}) ->
    io_lib:format(
        " ~s is not an address of the node's host, and other hosts cannot reach it if it is in a"
        " bridge network. Set relay = module on the peers of both hosts; or name the node by its"
        " host's address, and publish its port under the same number.",
        [inet:ntoa(Address)]
    );
container_hint(_) ->
    "".

text(not_distributed, _Node, _) ->
    {"This VM is not a node. Start it with -sname or -name.", []};
text(name_kind, Node, #{own := short} = Facts) ->
    {
        "~ts has a long name, and this node a short one. Start both with -sname, or both with"
        " -name.",
        [maps:get(found, Facts, Node)]
    };
%% The text does not claim that the other node uses -sname, because Erlang also lets a node start
%% with -name and a host without a dot.
text(name_kind, Node, #{own := long} = Facts) ->
    {
        "The host of ~ts has no dot, so this node, which runs with -name, cannot connect to it."
        " Start both with -sname, or both with -name and a host that has a dot, such as an IP"
        " address.",
        [maps:get(found, Facts, Node)]
    };
text(unresolved_host, Node, #{reason := Reason, in_mesh := true}) ->
    {
        "The host of ~ts does not resolve here (~0p), but the mesh knows the node. Start this node"
        " after: eval \"$(epmesh env --client)\"",
        [Node, Reason]
    };
text(unresolved_host, Node, #{reason := Reason}) ->
    {
        "The host of ~ts does not resolve here (~0p), and no peer knows the node. Check the name"
        " with 'epmesh names', or add the host to DNS or the hosts file.",
        [Node, Reason]
    };
text(address_family, Node, #{own := Own}) ->
    [Other] = [inet, inet6] -- [Own],
    {
        "~ts can only be reached over ~s, and this node uses ~s. Start both with the same"
        " -proto_dist, and give the host an address of that kind.",
        [Node, family(Other), family(Own)]
    };
text(no_route, Node, _) ->
    Doctor = epmesh_shell_line:advice("epmesh doctor", [Node]),
    {"The peer's relay has no route to ~ts. Run ~ts.", [Node, Doctor]};
text(via, Node, #{reason := Reason}) ->
    {"~ts", [epmesh_outage:explain(Node, Reason)]};
text(no_epmd, Node, #{reason := Reason} = Facts) ->
    {
        "The epmd of ~ts cannot be reached at ~s (~s). Start a peer there. If one runs, check its"
        " epmd-address, and the firewall.~s",
        [Node, at(Facts), posix(Reason), mesh_hint(Facts)]
    };
text(unknown_name, Node, #{in_mesh := true} = Facts) ->
    {
        "The epmd at ~s gives no port for ~ts. Check its epmd-allow, and that this is the node's"
        " host.~s",
        [at(Facts), Node, mesh_hint(Facts)]
    };
text(unknown_name, Node, Facts) ->
    {
        "The epmd at ~s does not know ~ts. Start the node. If it runs, check its name with"
        " 'epmesh names', and its ERL_EPMD_PORT.",
        [at(Facts), Node]
    };
text(cut, Node, Facts) ->
    {
        "A cut is in force between this node and ~ts. 'epmesh cables' shows when it ends, and"
        " ~ts ends it now.",
        [Node, fix_command(Facts)]
    };
text(port_closed, Node, #{address := Address} = Facts) when tuple_size(Address) =:= 8 ->
    {
        "Nothing listens for ~ts at ~s. Start the node with -proto_dist inet6_tcp or inet6_tls. If"
        " it has that flag, check its mapping and its inet_dist_use_interface.",
        [Node, at(Facts)]
    };
text(port_closed, Node, Facts) ->
    {
        "Nothing listens for ~ts at ~s. Start the node, correct its mapping, or let it listen on"
        " that address (inet_dist_use_interface).",
        [Node, at(Facts)]
    };
text(port_filtered, Node, #{reason := Reason} = Facts) ->
    {
        "~ts cannot be reached at ~s (~s). Check that its host is up, and open the port in the"
        " firewall (inet_dist_listen_min and _max set the range).",
        [Node, at(Facts), posix(Reason)]
    };
text(no_answer, Node, Facts) ->
    {
        "~s accepts connections, but does not answer like a node. ~ts is suspended or overloaded,"
        " or another program is using the port.",
        [at(Facts), Node]
    };
text(tls_mismatch, Node, #{own := tcp}) ->
    {"~ts uses TLS, and this node clear text. Start both with the same -proto_dist.", [Node]};
text(tls_mismatch, Node, #{own := tls}) ->
    {"~ts uses clear text, and this node TLS. Start both with the same -proto_dist.", [Node]};
text(tls_failed, Node, #{reason := unrecognized_name}) when
    binary_part(Node, byte_size(Node), -1) =:= <<".">>
->
    {"The host of ~ts ends in a dot, which Erlang's TLS rejects. Rename the node.", [Node]};
text(tls_failed, Node, #{reason := Reason}) ->
    {
        "TLS with ~ts fails (~0p). Each node must trust the authority of the other's certificate,"
        " and that of ~ts must name its host.",
        [Node, Reason, Node]
    };
text(other_node, Node, #{found := Found} = Facts) ->
    {
        "The node at ~s is ~ts, not ~ts. Use that name, or correct the mapping or the host's"
        " address.",
        [at(Facts), Found, Node]
    };
text(not_allowed, Node, _) ->
    {"~ts is not on this node's allow list. Add it with net_kernel:allow/1.", [Node]};
text(cookie, Node, #{for_this_node := true}) ->
    {
        "~ts has another cookie for this node's name, which was set there with erlang:set_cookie/2"
        " or -setcookie. Set the same one here for that node.",
        [Node]
    };
text(cookie, Node, _) ->
    {
        "~ts has another cookie. Give both nodes the same one, or set it for that node with"
        " erlang:set_cookie/2. This check cannot see a cookie that is set there only for this"
        " node's name, so a ping may still succeed.",
        [Node]
    };
text(auto_connect, Node, #{own := Own}) ->
    {
        "~ts would accept this node, but this node has dist_auto_connect ~s. Connect with"
        " net_kernel:connect_node/1.",
        [Node, Own]
    };
text(cuts_unknown, Node, #{reason := Reason}) ->
    {
        "The peer did not say whether a cut applies to ~ts (~0p). Try again, or run"
        " 'epmesh doctor'.",
        [Node, Reason]
    };
text(allow_list, Node, _) ->
    {
        "~ts has an allow list, which rejects this check. See whether net_kernel:allowed() there"
        " has this node, and compare erlang:get_cookie() on both.",
        [Node]
    };
text(not_beam, Node, _) ->
    {
        "~ts is not the BEAM and may accept only one connection, so its port and its cookie were"
        " not checked.",
        [Node]
    };
text(ask_nodes, Node, _) ->
    {"The host of ~ts has ask-nodes = false, so its port and its cookie were not checked.", [Node]};
text(old_release, Node, _) ->
    {
        "~ts runs OTP 22 or older, which cannot be checked. OTP 25 and newer cannot connect to it.",
        [Node]
    };
text(other_protocol, _Node, #{protocols := Protocols}) ->
    {
        "This node has -proto_dist ~ts, which cannot be checked (expected: one of inet_tcp,"
        " inet6_tcp, inet_tls and inet6_tls).",
        [lists:join(" ", Protocols)]
    }.

at(#{address := Address, port := Port}) ->
    [inet:ntoa(Address), " port ", integer_to_list(Port)].

family(inet) -> "IPv4";
family(inet6) -> "IPv6".

posix(timeout) -> "no answer";
posix(Reason) -> inet:format_error(Reason).

fix_command(#{rule := #{rule := Id}}) ->
    epmesh_shell_line:advice("epmesh fix --rule", [Id]);
fix_command(#{rule := #{low := Low, high := High}}) ->
    epmesh_shell_line:advice("epmesh fix", [Low, High]);
fix_command(_) ->
    "'epmesh fix --all'".

mesh_hint(#{in_mesh := true}) ->
    " The mesh knows the node, so start this one after: eval \"$(epmesh env --client)\"";
mesh_hint(#{in_mesh := false}) ->
    "".
