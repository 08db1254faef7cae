%% The session's watches, which keep the cache epmesh_names up to date. Runs in the session's
%% process.
%%
%% Each watch has a pattern, and the cache holds the names that match one of them. The session
%% watches all names in a small mesh. In a large one, it watches the patterns of its subscribers,
%% and the names that were looked up last. After each change, update/1 returns the requests that
%% bring the running watches into line with that.
-module(epmesh_watch).

-export([new/0, opened/2, closed/1, update/1, begun/3, watched/3, failed/2, found/2]).
-export([subscribe/3, check_join/2, joined/1, forget/1, kind/1, is_complete/2, is_current/1]).

-export_type([watches/0]).

-import(epmesh_times, [ms/1]).

%% A mesh with more names is large. The peer's welcome uses the same limit.
-define(MAX_NAMES, 10000).
%% Stays below the peer's limit of 256 watches per session.
-define(MAX_WATCHES, 250).
-define(ALL, <<"*">>).

-type pattern() :: binary().

-record(watch, {
    %% The number of its request in this session.
    request :: pos_integer() | refused | undefined,
    %% new: the cache has never had all its names. behind: it had them in an earlier session.
    phase = new :: new | behind | current,
    %% Where the next session continues; undefined in the middle of a batch.
    version :: epmesh_codec:version() | undefined,
    %% unswept: the cache may still have names that the last snapshot lacked.
    snapshot = none :: none | partial | unswept,
    %% The generation with which the last snapshot began.
    since = 0 :: non_neg_integer()
}).

-record(watches, {
    %% A crashed session may have left any names in the cache, so this starts with all.
    by_pattern = #{?ALL => #watch{}} :: #{pattern() => #watch{}},
    link = starting :: starting | open | closed,
    is_large = false :: boolean(),
    %% Newest first.
    looked_up = [] :: [binary()],
    %% The callers of subscribe/3 whose names are still arriving.
    waiting = [] :: [{gen_statem:from(), [pattern()]}],
    %% Rows are stored with this number, which grows with each session and each snapshot.
    generation = 0 :: non_neg_integer(),
    %% Identifies the start of the peer. A restarted peer may lack names until it has joined.
    run :: integer() | undefined,
    %% Whether the peer has joined. waiting: too early to ask. due: the next update asks the peer.
    %% asked: it has not said yes yet. done: names that it lacks may be dropped.
    join = done :: waiting | due | asked | done
}).

-opaque watches() :: #watches{}.

-spec new() -> watches().
new() ->
    #watches{}.

%% A session has begun. Each watch continues where it ended.
-spec opened(IsLarge :: boolean(), watches()) -> watches().
opened(IsLarge, #watches{by_pattern = All} = Watches) ->
    Generation = next_generation(),
    ok = epmesh_shared_state:set_current_generation(Generation),
    Watches#watches{
        by_pattern = maps:map(fun(_, Watch) -> not_running(Watch) end, All),
        link = open,
        is_large = IsLarge,
        generation = Generation
    }.

not_running(#watch{phase = current} = Watch) -> not_running(Watch#watch{phase = behind});
not_running(#watch{snapshot = partial} = Watch) -> not_running(Watch#watch{snapshot = none});
not_running(Watch) -> Watch#watch{request = undefined}.

next_generation() -> erlang:unique_integer([positive, monotonic]).

%% The session has ended, so the cache misses changes until the next one has caught up.
-spec closed(watches()) -> watches().
closed(Watches) ->
    ok = epmesh_shared_state:set_current_generation(none),
    release(Watches#watches{link = closed}).

%% Whether a running watch keeps the cached entry of Node up to date. Any process may call this.
-spec is_current(Node :: binary()) -> boolean().
is_current(Node) ->
    case {epmesh_names:generation(Node), epmesh_shared_state:current_generation()} of
        {Its, Oldest} when is_integer(Its), is_integer(Oldest) -> Its >= Oldest;
        _ -> false
    end.

%% Whether the cache has all names that match these patterns, as far as they can be known now.
-spec is_complete([pattern()], watches()) -> boolean().
is_complete(Patterns, #watches{by_pattern = All}) ->
    Current = [Pattern || {Pattern, #watch{phase = current}} <- maps:to_list(All)],
    lists:member(?ALL, Current) orelse Patterns -- Current =:= [].

-spec kind(watches()) -> all | on_demand | none.
kind(#watches{by_pattern = #{?ALL := #watch{phase = current}}}) -> all;
kind(#watches{by_pattern = #{?ALL := _}}) -> none;
kind(_Watches) -> on_demand.

%% Choosing the watches.

%% Adds the caller as a subscriber, and answers it, once the cache has its names. Otherwise the
%% names that fill the cache would be reported as new.
-spec subscribe(gen_statem:from(), [pattern()], watches()) -> watches().
subscribe(From, Patterns, #watches{waiting = Waiting} = Watches) ->
    Watches#watches{waiting = [{From, Patterns} | Waiting]}.

release(#watches{waiting = Waiting} = Watches) ->
    {Left, Ready} = lists:partition(fun({_, Its}) -> is_filling(Its, Watches) end, Waiting),
    _ = [
        gen_statem:reply(From, {ok, epmesh_subscribers:add(Pid, Patterns)})
     || {{Pid, _} = From, Patterns} <- Ready
    ],
    Watches#watches{waiting = Left}.

is_filling(Patterns, #watches{by_pattern = All, link = Link}) ->
    Its = maps:values(maps:with([?ALL | Patterns], All)),
    New = [It || #watch{phase = new, request = Request} = It <- Its, Request =/= refused],
    Link =/= closed andalso New =/= [].

%% A lookup has found a name at the peer.
-spec found(Node :: binary(), watches()) -> watches().
found(Node, #watches{by_pattern = All, looked_up = Before} = Watches) ->
    case epmesh_pattern:matches(Node, maps:keys(All)) of
        true -> Watches;
        false -> Watches#watches{looked_up = lists:sublist([Node | Before], ?MAX_WATCHES)}
    end.

%% Returns the requests that are due. Call begun/3 for each that begins a watch.
-spec update(watches()) -> {[epmesh_codec:request()], watches()}.
update(#watches{link = Link} = Watches) when Link =/= open ->
    {[], release(Watches)};
update(#watches{join = due} = Before) ->
    {Requests, Watches} = update(check_later(Before#watches{join = asked})),
    {Requests ++ [readiness], Watches};
update(#watches{by_pattern = Before} = Watches) ->
    Wanted = wanted(Watches),
    Ended = maps:without(Wanted, Before),
    _ = [
        epmesh_names:remove(Node)
     || Node <- epmesh_names:matching(maps:keys(Ended)), not epmesh_pattern:matches(Node, Wanted)
    ],
    Now = [{Pattern, maps:get(Pattern, Before, #watch{})} || Pattern <- Wanted],
    Requests =
        [{unwatch, N} || #watch{request = N} <- maps:values(Ended), is_integer(N)] ++
            [{watch, It, Since} || {It, #watch{request = undefined, version = Since}} <- Now],
    {Requests, release(Watches#watches{by_pattern = maps:from_list(Now)})}.

wanted(#watches{is_large = false}) ->
    [?ALL];
wanted(#watches{waiting = Waiting, looked_up = LookedUp}) ->
    Subscribed = lists:usort(epmesh_subscribers:patterns() ++ [P || {_, Ps} <- Waiting, P <- Ps]),
    case lists:member(?ALL, Subscribed) of
        true -> [?ALL];
        false -> lists:sublist(Subscribed ++ (LookedUp -- Subscribed), ?MAX_WATCHES)
    end.

-spec begun(Request :: pos_integer(), pattern(), watches()) -> watches().
begun(Number, Pattern, #watches{by_pattern = All} = Watches) ->
    store(Pattern, (map_get(Pattern, All))#watch{request = Number}, Watches).

%% The peer has refused a request. If that was a watch, only the next session tries it again.
-spec failed(Request :: non_neg_integer(), watches()) -> watches().
failed(Number, Watches) ->
    with_watch(Number, Watches, fun(Pattern, Watch) ->
        store(Pattern, Watch#watch{request = refused}, Watches)
    end).

%% An update may have been in flight when its watch was ended.
with_watch(Number, #watches{by_pattern = All} = Watches, Do) ->
    case [It || {_, #watch{request = Its}} = It <- maps:to_list(All), Its =:= Number] of
        [{Pattern, Watch}] -> Do(Pattern, Watch);
        [] -> Watches
    end.

store(Pattern, Watch, #watches{by_pattern = All} = Watches) ->
    Watches#watches{by_pattern = All#{Pattern := Watch}}.

%% Updating the cache.

%% Applies a part of the peer's answer to a watch.
-spec watched(Request :: pos_integer(), tuple(), watches()) -> watches().
watched(Number, {watched, Kind, More, {Run, _} = Version, Nodes, Gone}, Before) ->
    with_watch(Number, Before, fun(Pattern, Was) ->
        {Watch, #watches{generation = Generation} = Watches} = receiving(Kind, Was, Before),
        Changes = [{epmesh_names:put(It, Generation), It} || It <- Nodes],
        ok = epmesh_subscribers:tell([It || {Change, _} = It <- Changes, Change =/= same]),
        ok = remove(Gone),
        IsLarge = Watches#watches.is_large orelse epmesh_names:size() > ?MAX_NAMES,
        Now = with_run(Run, Watches#watches{is_large = IsLarge}),
        case More of
            true -> store(Pattern, Watch#watch{version = undefined}, Now);
            false -> sweep(store(Pattern, complete(Pattern, Version, Watch, Generation), Now))
        end
    end).

receiving(snapshot, #watch{snapshot = State} = Watch, Watches) when State =/= partial ->
    Generation = next_generation(),
    {Watch#watch{snapshot = partial, since = Generation}, Watches#watches{generation = Generation}};
receiving(_Kind, Watch, Watches) ->
    {Watch, Watches}.

complete(_Pattern, Version, #watch{snapshot = partial} = Watch, _Generation) ->
    Watch#watch{phase = current, version = Version, snapshot = unswept};
complete(Pattern, Version, #watch{phase = Phase, since = Since} = Watch, Generation) ->
    %% A watch that continues does not send the names that have stayed the same.
    _ = [
        epmesh_names:set_generation(Node, Generation)
     || Phase =:= behind,
        Node <- epmesh_names:matching([Pattern]),
        epmesh_names:generation(Node) >= Since
    ],
    Watch#watch{phase = current, version = Version}.

with_run(Run, #watches{run = Before} = Watches) when Before =:= undefined; Before =:= Run ->
    Watches#watches{run = Run};
with_run(Run, Watches) ->
    check_later(Watches#watches{run = Run, join = waiting}).

check_later(#watches{run = Run} = Watches) ->
    _ = erlang:start_timer(ms(joining), self(), {check_join, Run}),
    Watches.

%% The nodes of a restarted peer's host have had time to register again. The names of other hosts
%% can take much longer on a slow link, so the next update asks the peer whether it has joined.
-spec check_join(Run :: integer(), watches()) -> watches().
check_join(Run, #watches{run = Run, join = Join} = Watches) when Join =/= done ->
    Watches#watches{join = due};
check_join(_Run, Watches) ->
    Watches.

%% The peer has answered that it has joined the mesh, so the names that it still lacks are gone.
-spec joined(watches()) -> watches().
joined(#watches{join = asked} = Watches) -> sweep(Watches#watches{join = done});
joined(Watches) -> Watches.

sweep(#watches{join = Join} = Watches) when Join =/= done ->
    Watches;
sweep(#watches{by_pattern = All} = Watches) ->
    Watches#watches{by_pattern = maps:map(fun sweep/2, All)}.

sweep(Pattern, #watch{snapshot = unswept, since = Since} = Watch) ->
    ok = remove([It || It <- epmesh_names:older(Since), epmesh_pattern:matches(It, [Pattern])]),
    Watch#watch{snapshot = none};
sweep(_Pattern, Watch) ->
    Watch.

%% Drops all cached names, because Erlang's C epmd has permanently replaced the peer.
-spec forget(watches()) -> watches().
forget(_Watches) ->
    ok = remove(epmesh_names:matching([?ALL])),
    #watches{link = closed}.

remove(Nodes) ->
    epmesh_subscribers:tell([{down, It} || Node <- Nodes, It <- epmesh_names:remove(Node)]).
