%% The requests of epmesh_session that wait for the peer's answers, and its watches, which are
%% requests with many answers. Runs in the session's process, to which its timers report. Functions
%% return the frames to send.
-module(epmesh_requests).

-export([new/0, add/4, tell/2, opened/2, received/3, closed/2, timeout/3]).
-export([forget_later/1, watches/1, subscribe/3, update/1]).

-export_type([requests/0]).

-import(epmesh_times, [ms/1]).

%% The maximum number of requests that may wait for answers.
-define(MAX_PENDING, 1000).

-record(request, {
    %% none: nobody waits for the answer.
    from :: gen_statem:from() | none,
    request :: epmesh_codec:request(),
    timer :: reference(),
    parts = [] :: [binary()]
}).
-record(requests, {
    next = 1 :: pos_integer(),
    pending = #{} :: #{pos_integer() => #request{}},
    watch :: epmesh_watch:watches(),
    forget :: reference() | undefined
}).

-opaque requests() :: #requests{}.
-type sending() :: {Frames :: [iodata()], requests()}.

-spec new() -> requests().
new() ->
    #requests{watch = epmesh_watch:new()}.

-spec add(gen_statem:from() | none, epmesh_codec:request(), pos_integer(), requests()) -> sending().
add(From, _Request, _Timeout, #requests{pending = Pending} = Requests) when
    map_size(Pending) >= ?MAX_PENDING
->
    ok = reply(From, {error, busy}),
    {[], Requests};
add(From, Request, Timeout, #requests{next = Number, pending = Pending} = Requests) ->
    Timer = erlang:start_timer(Timeout, self(), {request, Number}),
    More = Pending#{Number => #request{from = From, request = Request, timer = Timer}},
    Added = Requests#requests{next = next(Number), pending = More},
    {[epmesh_codec:request(Number, Request)], Added}.

%% Adds requests whose answers nobody waits for.
-spec tell([epmesh_codec:request()], requests()) -> sending().
tell(Told, Requests) ->
    Add = fun(Request, Before) -> add(none, Request, ms(ping), Before) end,
    {Frames, After} = lists:mapfoldl(Add, Requests, Told),
    {lists:append(Frames), After}.

%% The link is up. The watches continue, and the requests that were added in the meantime follow.
-spec opened(IsLargeMesh :: boolean(), requests()) -> sending().
opened(IsLarge, #requests{pending = Pending, watch = Watch} = Requests) ->
    Held = [epmesh_codec:request(N, R) || {N, #request{request = R}} <- maps:to_list(Pending)],
    {Frames, Watching} = update(Requests#requests{watch = epmesh_watch:opened(IsLarge, Watch)}),
    {Frames ++ Held, Watching#requests{forget = undefined}}.

%% The link is down, so all pending requests fail.
-spec closed(epmesh_session:failure(), requests()) -> requests().
closed(Failure, #requests{pending = Pending, watch = Watch} = Requests) ->
    Closed = epmesh_watch:closed(Watch),
    lists:foreach(fun(Request) -> finish(Request, {error, Failure}) end, maps:values(Pending)),
    Requests#requests{pending = #{}, watch = Closed}.

%% Drops the cached names after a while, unless the link comes up before that.
-spec forget_later(requests()) -> requests().
forget_later(#requests{forget = undefined} = Requests) ->
    Requests#requests{forget = erlang:start_timer(ms(plain_keep), self(), forget)};
forget_later(Requests) ->
    Requests.

-spec watches(requests()) -> epmesh_watch:watches().
watches(#requests{watch = Watch}) -> Watch.

%% See epmesh_watch:subscribe/3.
-spec subscribe(gen_statem:from(), epmesh_pattern:patterns(), requests()) -> sending().
subscribe(From, Patterns, #requests{watch = Watch} = Requests) ->
    update(Requests#requests{watch = epmesh_watch:subscribe(From, Patterns, Watch)}).

%% Ends and begins watches, after a change of what should be watched.
-spec update(requests()) -> sending().
update(#requests{watch = Before} = Requests) ->
    {Needed, Watch} = epmesh_watch:update(Before),
    lists:mapfoldl(fun send_for_watch/2, Requests#requests{watch = Watch}, Needed).

%% These requests have numbers, but they are not pending, because they have no timeout.
send_for_watch(Request, #requests{next = Number, watch = Before} = Requests) ->
    Watch =
        case Request of
            {watch, Pattern, _Since} -> epmesh_watch:begun(Number, Pattern, Before);
            _ -> Before
        end,
    {epmesh_codec:request(Number, Request), Requests#requests{next = next(Number), watch = Watch}}.

-spec timeout(Timer :: reference(), Event :: term(), requests()) -> sending().
timeout(_Timer, {request, Number}, Requests) ->
    {[], answer(Number, {error, timeout}, Requests)};
timeout(_Timer, {check_join, Run}, #requests{watch = Watch} = Requests) ->
    update(Requests#requests{watch = epmesh_watch:check_join(Run, Watch)});
timeout(Timer, forget, #requests{forget = Timer, watch = Watch} = Requests) ->
    {[], Requests#requests{forget = undefined, watch = epmesh_watch:forget(Watch)}};
timeout(_Timer, _Outdated, Requests) ->
    {[], Requests}.

%% Handles a message from the peer with the id Peer.
-spec received(Message :: term(), Peer :: binary(), requests()) -> sending().
received({answer, Number, {watched, Kind, More, Version, Nodes, Gone}}, Peer, Requests) ->
    Watched = {watched, Kind, More, Version, from_here(Nodes, Peer), Gone},
    Watch = epmesh_watch:watched(Number, Watched, Requests#requests.watch),
    ok = epmesh_observer:listed([Node || {Node, _, _} <- Nodes]),
    update(Requests#requests{watch = Watch});
received({answer, Number, {found, {Node, _, _} = Found}}, Peer, Requests) ->
    [Entry] = from_here([Found], Peer),
    Watch = epmesh_watch:found(Node, Requests#requests.watch),
    update(answer(Number, {found, Entry}, Requests#requests{watch = Watch}));
received({answer, Number, {joined, true} = Answer}, _Peer, #requests{watch = Watch} = Requests) ->
    {[], answer(Number, Answer, Requests#requests{watch = epmesh_watch:joined(Watch)})};
received({answer, Number, Answer}, _Peer, Requests) ->
    {[], answer(Number, Answer, Requests)};
received({error, Number, Code, Text}, _Peer, #requests{watch = Watch} = Requests) ->
    Failed = Requests#requests{watch = epmesh_watch:failed(Number, Watch)},
    update(answer(Number, {error, {Code, Text}}, Failed));
received({warning, Text, _Lag}, _Peer, Requests) ->
    ok = epmesh_answer:warn(Text),
    {[], Requests};
received(stop_query, _Peer, Requests) ->
    tell([{stopping, epmesh_self:is_stopping() orelse epmesh_signal:is_told_to_stop()}], Requests);
received(Reason, _Peer, Requests) when Reason =:= left; Reason =:= shutdown ->
    ok = epmesh_shared_state:set_stop_reason(Reason),
    {[], Requests};
%% A delay, or a message from a newer peer. The protocol allows clients to ignore both.
received(_Unknown, _Peer, Requests) ->
    {[], Requests}.

%% Uses host-local addresses for the nodes of the peer's own host, which may listen only there.
%% Other hosts and containers cannot reach those addresses.
from_here(Nodes, Peer) ->
    case epmesh_situation:fact(shares_loopback) of
        false -> Nodes;
        true -> [epmesh_entry_codec:local_endpoint(Node, Peer) || Node <- Nodes]
    end.

answer(Number, Answer, #requests{pending = Pending} = Requests) ->
    case {Pending, Answer} of
        {#{Number := #request{parts = Parts} = Request}, {part, true, Part}} ->
            %% As terms, the parts of a long list would be copied by each garbage collection.
            Longer = Request#request{parts = [term_to_binary(Part) | Parts]},
            Requests#requests{pending = Pending#{Number := Longer}};
        {#{Number := #request{parts = Parts} = Request}, _Last} ->
            Earlier = lists:map(fun binary_to_term/1, Parts),
            ok = finish(Request, epmesh_answer:result(Answer, Earlier)),
            Requests#requests{pending = maps:remove(Number, Pending)};
        _NobodyWaits ->
            Requests
    end.

finish(#request{from = From, timer = Timer}, Result) ->
    _ = erlang:cancel_timer(Timer),
    reply(From, Result).

reply(none, _Result) -> ok;
reply(From, Result) -> gen_statem:reply(From, Result).

next(16#ffffffff) -> 1;
next(Number) -> Number + 1.
