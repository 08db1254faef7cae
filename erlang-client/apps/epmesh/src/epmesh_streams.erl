%% Knows this node's streams and what they have borrowed from the epmesh_budget, and owns the port
%% at which its peer's relay brings their cables.
-module(epmesh_streams).

-behaviour(gen_server).

-export([start_link/0, listen/1, accepted/0, join/0, publish/1, rejoin/1, leave/0, find/1]).
-export([address/2, ticket/0, resumed/0, exist/0, have_room/0, info/0, borrow/2]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2, terminate/2]).

-define(MOST_STREAMS, 1024).
%% Connections that are not yet the cable of a stream. A new one replaces the oldest.
-define(MOST_OPENINGS, 256).
-define(ACCEPT_AGAIN_MS, 100).
-define(BOOT_MS, 100).

-record(state, {
    listener :: {inet:ip_address(), gen_tcp:socket(), Ticket :: binary()} | undefined,
    acceptor :: pid() | undefined,
    openings = [] :: [pid()],
    %% Only those that this node has accepted have a key here.
    streams = #{} :: #{pid() => epmesh_opening:key() | none}
}).

-spec start_link() -> {ok, pid()} | {error, term()}.
start_link() ->
    gen_server:start_link({local, ?MODULE}, ?MODULE, [], [{spawn_opt, [{priority, max}]}]).

%% Where the peer of a session can bring streams. Without a relay only EPMESH_VIA makes any, which
%% is not worth a port that the network can reach.
-spec address(epmesh_codec:welcome(), gen_tcp:socket()) -> inet:ip_address() | undefined.
address(#{streams := KnowsStreams, through_peer := IsRelayed}, Session) ->
    case KnowsStreams andalso inet:sockname(Session) of
        {ok, {Address, _}} when IsRelayed -> Address;
        {ok, {{127, _, _, _} = Loopback, _}} -> Loopback;
        {ok, {{0, 0, 0, 0, 0, 0, 0, 1} = Loopback, _}} -> Loopback;
        _ -> undefined
    end.

%% Opens the port at this address, or closes it. It serves only clients that show the ticket.
-spec listen(inet:ip_address() | undefined) -> {inet:port_number(), Ticket :: binary()} | undefined.
listen(Address) ->
    case epmesh_resume:is_on() of
        true -> call({listen, Address}, undefined);
        false -> call({listen, undefined}, undefined)
    end.

-spec ticket() -> binary() | undefined.
ticket() -> call(ticket, undefined).

%% The acceptor has a connection, and serves it from now on.
-spec accepted() -> ok.
accepted() -> gen_server:cast(?MODULE, {accepted, self()}).

%% Counts the caller as a stream, unless there are too many, or resumption is off.
-spec join() -> boolean().
join() -> epmesh_resume:is_on() andalso call(join, false).

%% Lets find/1 return the caller, unless the id is in use.
-spec publish(epmesh_opening:key()) -> boolean().
publish(Key) -> call({publish, Key}, false).

%% For a stream that is older than this server.
-spec rejoin(epmesh_resume:ends()) -> ok.
rejoin(#{role := target, key := Key}) -> gen_server:cast(?MODULE, {rejoin, self(), Key});
rejoin(#{role := caller}) -> gen_server:cast(?MODULE, {rejoin, self(), none}).

-spec leave() -> ok.
leave() -> gen_server:cast(?MODULE, {leave, self()}).

-spec find(Id :: binary()) -> {ok, pid(), epmesh_opening:key()} | error.
find(Id) -> gen_server:call(?MODULE, {find, Id}, infinity).

-spec resumed() -> ok.
resumed() -> gen_server:cast(?MODULE, resumed).

-spec exist() -> boolean().
exist() -> maps:get(streams, info()) > 0.

-spec have_room() -> boolean().
have_room() ->
    epmesh_resume:is_on() andalso
        maps:get(streams, call(info, #{streams => ?MOST_STREAMS})) < ?MOST_STREAMS.

-spec info() -> #{streams := non_neg_integer(), resumptions := non_neg_integer(), resume := term()}.
info() -> (call(info, #{streams => 0, resumptions => 0}))#{resume => epmesh_resume:setting()}.

%% A carrier asks for a window, and gets the message {window, Bytes}.
-spec borrow(Wish :: pos_integer(), Held :: non_neg_integer()) -> ok.
borrow(Wish, Held) -> gen_server:cast(?MODULE, {borrow, self(), Wish, Held}).

call(Request, IfDown) ->
    try
        gen_server:call(?MODULE, Request, infinity)
    catch
        exit:_ -> IfDown
    end.

init([]) ->
    self() ! check,
    %% After a crash the peer must learn the new port.
    _ = epmesh_names:get(stream_address, undefined) =:= undefined orelse epmesh_session:reconnect(),
    {ok, #state{}}.

handle_call({listen, Address}, _From, State) ->
    case move(Address, State) of
        #state{listener = {_, Socket, Ticket}} = Next ->
            {ok, Port} = inet:port(Socket),
            {reply, {Port, Ticket}, Next};
        Next ->
            {reply, undefined, Next}
    end;
handle_call(ticket, _From, #state{listener = {_, _, Ticket}} = State) ->
    {reply, Ticket, State};
handle_call(ticket, _From, State) ->
    {reply, undefined, State};
handle_call(join, _From, #state{streams = All} = State) when map_size(All) >= ?MOST_STREAMS ->
    {reply, false, State};
handle_call(join, {Pid, _}, State) ->
    {reply, true, add(Pid, none, State)};
handle_call({publish, {Id, _} = Key}, {Pid, _}, State) ->
    case find(Id, State) of
        error -> {reply, true, add(Pid, Key, State)};
        {ok, _, _} -> {reply, false, State}
    end;
handle_call({find, Id}, _From, State) ->
    {reply, find(Id, State), State};
handle_call(info, _From, #state{streams = All} = State) ->
    {reply, #{streams => map_size(All), resumptions => epmesh_names:get(resumptions, 0)}, State}.

handle_cast({accepted, Pid}, #state{acceptor = Pid, openings = Before} = State) ->
    {Kept, Oldest} = lists:split(min(length(Before), ?MOST_OPENINGS - 1), Before),
    _ = [exit(Opening, kill) || Opening <- Oldest],
    {noreply, accept(State#state{acceptor = undefined, openings = [Pid | Kept]})};
handle_cast({accepted, _AtAnEarlierPort}, State) ->
    {noreply, State};
handle_cast({rejoin, Pid, Key}, State) ->
    {noreply, add(Pid, Key, State)};
handle_cast({leave, Pid}, State) ->
    {noreply, remove(Pid, State)};
handle_cast({borrow, Pid, Wish, Held}, State) ->
    _ = is_map_key(Pid, loans()) orelse erlang:monitor(process, Pid),
    {Window, Loans} = epmesh_budget:lend(Pid, Wish, Held, loans()),
    put(loans, Loans),
    Pid ! {window, Window},
    {noreply, State};
handle_cast(resumed, State) ->
    ok = epmesh_names:set(resumptions, epmesh_names:get(resumptions, 0) + 1),
    {noreply, State}.

%% The node has no descriptor left.
handle_info({'DOWN', _, process, Pid, _}, #state{acceptor = Pid} = State) ->
    _ = erlang:send_after(?ACCEPT_AGAIN_MS, self(), accept),
    {noreply, State#state{acceptor = undefined}};
handle_info({'DOWN', _, process, Pid, _}, State) ->
    put(loans, maps:remove(Pid, loans())),
    {noreply, remove(Pid, State)};
handle_info(check, State) ->
    _ = epmesh_resume:check_setting() =:= later andalso erlang:send_after(?BOOT_MS, self(), check),
    {noreply, State};
handle_info(accept, State) ->
    {noreply, accept(State)};
handle_info(_, State) ->
    {noreply, State}.

terminate(Reason, _State) ->
    epmesh_restarter:exit_quietly(Reason).

%% Not in the state, whose record a running server of 0.4.0 hands to this code in an upgrade.
loans() ->
    case get(loans) of
        undefined -> #{};
        Loans -> Loans
    end.

add(Pid, Key, #state{streams = All, openings = Openings} = State) ->
    _ = is_map_key(Pid, All) orelse erlang:monitor(process, Pid),
    State#state{streams = All#{Pid => Key}, openings = lists:delete(Pid, Openings)}.

remove(Pid, #state{streams = All, openings = Openings} = State) ->
    State#state{streams = maps:remove(Pid, All), openings = lists:delete(Pid, Openings)}.

find(Id, #state{streams = All}) ->
    case [{ok, Pid, Key} || {Pid, {Its, _} = Key} <- maps:to_list(All), Its =:= Id] of
        [Found | _] -> Found;
        [] -> error
    end.

move(Address, #state{listener = {Address, _, _}} = State) ->
    State;
move(Address, #state{listener = {_, Socket, _}} = State) ->
    ok = gen_tcp:close(Socket),
    move(Address, State#state{listener = undefined, acceptor = undefined});
move(undefined, State) ->
    State;
move(Address, State) ->
    case open(Address, epmesh_opening:random()) of
        {ok, Socket, Ticket} ->
            accept(State#state{listener = {Address, Socket, Ticket}});
        {error, Reason} ->
            logger:warning(
                "epmesh: cannot open a port for streams at ~s (~0p). Connections that come "
                "through a relay will end when its peer stops.",
                [inet:ntoa(Address), Reason]
            ),
            State
    end.

open(Address, {ok, <<Random:128>>}) ->
    Options = [{ip, Address}, binary, {active, false}, {nodelay, true}, {backlog, ?MOST_OPENINGS}],
    case gen_tcp:listen(0, [{inet_backend, inet} | Options]) of
        {ok, Socket} -> {ok, Socket, iolist_to_binary(io_lib:format("~32.16.0b", [Random]))};
        {error, _} = Error -> Error
    end;
open(_Address, error) ->
    {error, no_random_numbers}.

accept(#state{listener = {_, Socket, Ticket}, acceptor = undefined} = State) ->
    Acceptor = epmesh_carrier:spawn(epmesh_target, accept, [Socket, Ticket]),
    _ = erlang:monitor(process, Acceptor),
    State#state{acceptor = Acceptor};
accept(State) ->
    State.
