%% Explains to an operator why this node gets no answer from its peer (the epmesh daemon).
-module(epmesh_outage).

-export([explain/1, explain/2]).

%% Sentences for the log, of which the first begins in lower case. Failure is that of a request. It
%% is shown only if the session knows no better reason.
-spec explain(Failure :: term()) -> unicode:chardata().
explain(Failure) ->
    Peer = epmesh_connector:describe(),
    case epmesh_shared_state:outage() of
        undefined ->
            io_lib:format(
                "a request to the peer at ~ts failed (~0tp). Check that peer's log.",
                [Peer, Failure]
            );
        {not_allowed, Text} ->
            ["the peer at ", Peer, " refuses this node (", Text, ")."];
        Reason ->
            IsHere = epmesh_situation:fact(shares_loopback),
            Advice = advice(IsHere, epmesh_shared_state:stop_reason(), Reason),
            io_lib:format("no peer answers at ~ts (~0tp). ~s", [Peer, Reason, Advice])
    end.

advice(_IsHere = false, _StopReason, _Reason) ->
    "Run \"epmesh doctor\" on that host, or correct EPMESH_PEER.";
advice(true, left, _Reason) ->
    "The peer has left the mesh, and joins again when it is started.";
advice(true, _StopReason, plain_epmd) ->
    "Erlang's epmd has that port. Restart the peer's service, or run \"epmesh takeover\". On a "
    "host without a peer, set EPMESH_PEER.";
advice(true, _StopReason, Reason) ->
    case epmesh_shared_state:peer_id() =:= none andalso Reason =/= hangs of
        true -> "Start the peer, or on a host without one, set EPMESH_PEER.";
        false -> "Check the peer's log, and run \"epmesh doctor\"."
    end.

%% One sentence that says why a node was not reached through the peer, and what to do.
-spec explain(Node :: binary(), epmesh_session:failure() | {listen, term()}) -> unicode:chardata().
explain(Node, Reason) ->
    {Variable, Text} =
        case epmesh_situation:fact(dials_directly) of
            false -> {"EPMESH_VIA", reason(Reason)};
            true -> {"EPMESH_PEER", container_reason(Reason)}
        end,
    io_lib:format("epmesh: cannot reach ~ts through ~s=~ts: ~ts", [
        Node, Variable, os:getenv(Variable, ""), Text
    ]).

container_reason(Reason) when Reason =:= no_peer; Reason =:= plain_epmd ->
    "no peer answers there. Start it: its relay carries this node's connections.";
container_reason(Reason) when Reason =:= timeout; Reason =:= closed ->
    "the peer has not connected the node. Look for a cut with 'epmesh cables'.";
container_reason(Reason) ->
    reason(Reason).

reason({bad_peer, _}) ->
    "that is not an address (expected: HOST:PORT, an IPv6 address in brackets).";
reason(no_peer) ->
    "nothing answers there. Start the port forwarding, for example with ssh -L.";
reason(plain_epmd) ->
    "the port is forwarded, but no peer is at its other end. Forward it to a peer's EPMD port.";
reason(timeout) ->
    "no answer came in time. Check the port forwarding, and look for a cut with 'epmesh cables'.";
reason(closed) ->
    "the connection was closed. Check the forwarding, and look for a cut with 'epmesh cables'.";
reason({listen, Reason}) ->
    io_lib:format("no port could be opened on this machine's loopback (~0p).", [Reason]);
reason({_Code, Text}) ->
    Text.
