%% Explains to an operator why this node gets no answer from its peer (the epmesh daemon).
-module(epmesh_outage).

-export([explain/1]).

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
            Advice = advice(epmesh_situation:peer(), epmesh_shared_state:stop_reason(), Reason),
            io_lib:format("no peer answers at ~ts (~0tp). ~s", [Peer, Reason, Advice])
    end.

advice(remote, _StopReason, _Reason) ->
    "Run \"epmesh doctor\" on that host, or correct EPMESH_PEER.";
advice(_Place, left, _Reason) ->
    "The peer has left the mesh, and joins again when it is started.";
advice(_Place, _StopReason, plain_epmd) ->
    "Erlang's epmd has that port. Restart the peer's service, or run \"epmesh takeover\". On a "
    "host without a peer, set EPMESH_PEER.";
advice(_Place, _StopReason, Reason) ->
    case epmesh_shared_state:peer_id() =:= none andalso Reason =/= hangs of
        true -> "Start the peer, or on a host without one, set EPMESH_PEER.";
        false -> "Check the peer's log, and run \"epmesh doctor\"."
    end.
