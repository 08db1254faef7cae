%% The state of the session's watch, its subscription to name changes at the peer. This module
%% applies the peer's updates to the cache epmesh_names, and notifies subscribers. Runs in the
%% session's process.
%%
%% In a mesh of more than ?MAX_NAMES names, only names that were looked up are watched. If there
%% are too many of those, the oldest watch is dropped.
-module(epmesh_watch).

-export([new/0, kind/1, begin_all/1, begun/2, watched/3, failed/3, found/2, sweep/2, forget/1]).
-export([interrupted/0, is_current/1]).
-export([subscribe/1, unsubscribe/1, subscriber_down/1, has_subscribers/0]).

-export_type([watch/0]).

-import(epmesh_shared_state, [subscribers/0]).
-import(epmesh_times, [ms/1]).

-define(MAX_NAMES, 10000).
%% Stays below the peer's limit of 256 watches per session.
-define(MAX_WATCHED, 250).

-type watch() :: #{
    kind := all | on_demand | none,
    %% The request number of the watch for all names.
    number := pos_integer() | undefined,
    %% The version up to which the cache is complete; undefined in the middle of a multi-part
    %% update.
    version := epmesh_codec:version() | undefined,
    run := integer() | undefined,
    generation := non_neg_integer(),
    filling := boolean(),
    %% With the kind on_demand: the request number and name of each watch, oldest first.
    named := [{pos_integer(), binary()}],
    %% What the request being sent asks to watch: all names, or one node. See begun/2.
    begins := all | binary()
}.

-type request() :: epmesh_codec:request().

-spec new() -> watch().
new() ->
    _ = [erlang:monitor(process, Pid) || {_, Pid} <- subscribers()],
    #{
        kind => none,
        number => undefined,
        version => undefined,
        run => undefined,
        %% A fresh generation, so that the rows left by a crashed session get removed.
        generation => erlang:unique_integer([positive]),
        filling => false,
        named => [],
        begins => all
    }.

-spec kind(watch()) -> all | on_demand | none.
kind(#{kind := Kind}) -> Kind.

%% For a new session: the watch continues where the last one ended.
-spec begin_all(watch()) -> {request(), watch()}.
begin_all(#{version := Since} = Watch) ->
    Begin = Watch#{kind := none, filling := false, named := [], begins := all},
    {{watch, undefined, Since}, Begin}.

%% Sets the number of the request for the watch.
-spec begun(pos_integer(), watch()) -> watch().
begun(Number, #{begins := all} = Watch) ->
    Watch#{number := Number};
begun(Number, #{begins := Node, named := Named} = Watch) ->
    Watch#{named := Named ++ [{Number, Node}], begins := all}.

%% The session has ended, so the table misses changes until the next watch has caught up.
-spec interrupted() -> ok.
interrupted() ->
    epmesh_shared_state:set_current_generation(none).

%% Whether the running watch keeps the cached entry of Node up to date. Any process may call this.
-spec is_current(Node :: binary()) -> boolean().
is_current(Node) ->
    epmesh_names:generation(Node) =:= epmesh_shared_state:current_generation().

%% The peer has refused a watch.
-spec failed(pos_integer(), term(), watch()) -> watch().
failed(Number, _Reason, #{number := Number} = Watch) ->
    Watch#{kind := none, number := undefined};
failed(Number, _Reason, #{named := Named} = Watch) ->
    Watch#{named := lists:keydelete(Number, 1, Named)}.

%% A lookup found a name that is not in the table. Returns which watches to end and begin.
-spec found(binary(), watch()) -> {[request()], Begin :: {request(), watch()} | none}.
found(Node, #{kind := on_demand, named := Named} = Watch) ->
    case lists:keymember(Node, 2, Named) orelse has_wildcard(Node) of
        true ->
            {[], none};
        false ->
            {Ended, Kept} = oldest(Named),
            Begin = Watch#{named := Kept, begins := Node},
            {Ended, {{watch, Node, undefined}, Begin}}
    end;
found(_Node, _Watch) ->
    {[], none}.

oldest([{Number, Node} | Others] = Named) when length(Named) >= ?MAX_WATCHED ->
    _ = take(Node),
    {[{unwatch, Number}], Others};
oldest(Named) ->
    {[], Named}.

has_wildcard(Node) ->
    binary:match(Node, [<<"*">>, <<"?">>, <<"[">>, <<"\\">>]) =/= nomatch.

%% Handles a part of the peer's report. Returns the requests to send.
-spec watched(pos_integer(), tuple(), watch()) -> {[request()], watch()}.
watched(Number, {watched, Kind, More, Version, Nodes, Gone}, #{number := Number} = Watch) ->
    #{generation := Generation} = Filling = filling(Kind, Watch),
    lists:foreach(fun(Node) -> enter(Node, Generation) end, Nodes),
    lists:foreach(fun take/1, Gone),
    case epmesh_names:size() > ?MAX_NAMES of
        true ->
            ok = epmesh_names:clear(),
            ok = epmesh_shared_state:set_current_generation(0),
            {[{unwatch, Number}], Filling#{
                kind := on_demand, number := undefined, version := undefined, filling := false
            }};
        false when More ->
            {[], Filling#{version := undefined}};
        false ->
            {[], complete(Version, Filling)}
    end;
watched(Number, {watched, Kind, _More, _Version, Nodes, Gone}, #{named := Named} = Watch) ->
    case lists:keyfind(Number, 1, Named) of
        {_, Name} ->
            Ended = [Name || Kind =:= snapshot, Nodes =:= []] ++ Gone,
            lists:foreach(fun(Node) -> enter(Node, 0) end, Nodes),
            lists:foreach(fun take/1, Ended);
        false ->
            %% This update was already in flight when its watch was cancelled.
            ok
    end,
    {[], Watch}.

filling(snapshot, #{filling := false, generation := Generation} = Watch) ->
    Watch#{filling := true, generation := Generation + 1};
filling(_, Watch) ->
    Watch.

complete({Run, _} = Version, #{filling := Filling, run := Before} = Watch) ->
    ok = epmesh_shared_state:set_current_generation(map_get(generation, Watch)),
    Complete = Watch#{kind := all, version := Version, run := Run, filling := false},
    case Filling of
        true when Before =:= undefined; Before =:= Run -> sweep(Complete);
        true -> sweep_later(Complete);
        false -> Complete
    end.

sweep_later(#{generation := Generation} = Watch) ->
    _ = erlang:start_timer(ms(joining), self(), {sweep, Generation}),
    Watch.

sweep(#{generation := Generation} = Watch) ->
    lists:foreach(fun(Record) -> tell(down, Record) end, epmesh_names:sweep(Generation)),
    Watch.

%% Removes the cached names that a restarted peer still lacks after it has had time to join the
%% mesh. Does nothing if another snapshot has begun since.
-spec sweep({sweep, non_neg_integer()}, watch()) -> watch().
sweep({sweep, Generation}, #{generation := Generation, filling := false, kind := all} = Watch) ->
    sweep(Watch);
sweep(_, Watch) ->
    Watch.

%% Drops all cached names, because Erlang's C epmd has permanently replaced the peer.
-spec forget(watch()) -> watch().
forget(#{generation := Generation} = Watch) ->
    sweep(Watch#{kind := none, version := undefined, generation := Generation + 1}).

enter({_, _, Record} = Node, Generation) ->
    case epmesh_names:put(Node, Generation) of
        same -> ok;
        Change -> tell(Change, Record)
    end.

take(Node) ->
    lists:foreach(fun(Record) -> tell(down, Record) end, epmesh_names:remove(Node)).

%% Subscribers are stored in epmesh_shared_state, so that they survive a crash of the session.

-spec subscribe(pid()) -> reference().
subscribe(Pid) ->
    Ref = make_ref(),
    _ = erlang:monitor(process, Pid),
    ok = epmesh_shared_state:add_subscriber(Ref, Pid),
    Ref.

-spec unsubscribe(reference()) -> ok.
unsubscribe(Ref) ->
    epmesh_shared_state:remove_subscriber(Ref).

-spec subscriber_down(tuple()) -> ok.
subscriber_down({'DOWN', _, process, Pid, _}) ->
    lists:foreach(fun unsubscribe/1, [Ref || {Ref, P} <- subscribers(), P =:= Pid]).

-spec has_subscribers() -> boolean().
has_subscribers() ->
    lists:any(fun({_, Pid}) -> is_process_alive(Pid) end, subscribers()).

tell(Change, Record) ->
    case subscribers() of
        [] ->
            ok;
        Subscribers ->
            Event = {Change, epmesh_entry_codec:node_info(Record)},
            lists:foreach(fun({Ref, Pid}) -> Pid ! {epmesh, Ref, Event} end, Subscribers)
    end.
