%% Resolves host names with a timeout that works. OTP's native resolver ignores the timeouts of
%% inet:getaddr/3 and gen_tcp:connect/4, so the client passes no host name to those functions.
-module(epmesh_resolver).

%% OTP 30 deprecates exit/2, but its replacement needs OTP 29.
-compile({nowarn_deprecated_function, {erlang, exit, 2}}).

-export([address/3, addresses/3, connect/4, within/2, unless_slow/3, await/1, await/3]).

-import(epmesh_times, [ms/1]).

-type host() :: inet:ip_address() | inet:hostname() | binary().

-spec address(host(), inet | inet6, timeout()) -> {ok, inet:ip_address()} | {error, term()}.
address(Host, Family, Timeout) ->
    case addresses(Host, Family, Timeout) of
        {ok, [First | _]} -> {ok, First};
        {error, _} = Error -> Error
    end.

-spec addresses(host(), inet | inet6, timeout()) -> {ok, [inet:ip_address()]} | {error, term()}.
addresses(Host, Family, Timeout) when is_binary(Host) ->
    addresses(binary_to_list(Host), Family, Timeout);
addresses(Host, Family, Timeout) ->
    within(Timeout, fun() -> inet:getaddrs(Host, Family) end).

%% Like gen_tcp:connect/4, but also reaches a name that has only IPv6. The timeout applies to each
%% address of a name.
-spec connect(host(), inet:port_number(), list(), timeout()) ->
    {ok, gen_tcp:socket()} | {error, term()}.
connect(Address, Port, Options, Timeout) when is_tuple(Address) ->
    gen_tcp:connect(Address, Port, Options, Timeout);
connect(Name, Port, Options, Timeout) ->
    Began = erlang:monotonic_time(millisecond),
    case connect_in(family(), Name, Port, Options, Timeout) of
        {error, Reason} when Reason =:= nxdomain; Reason =:= enetunreach ->
            %% Some name servers never answer for the other family. So that query may take only a
            %% little longer than the first.
            ResolveMs = erlang:monotonic_time(millisecond) - Began + ms(resolve),
            connect_in_other_family(Name, Port, Options, Timeout, Reason, ResolveMs);
        Result ->
            Result
    end.

connect_in(Family, Name, Port, Options, Timeout) ->
    case addresses(Name, Family, ms(resolve_required)) of
        {ok, Addresses} -> connect_first(Addresses, Port, Options, Timeout);
        {error, _} = Error -> Error
    end.

%% The name or this host may have only the other family. But the name may also have appeared since
%% the first query, as that of a starting container does. So the usual family gets another try,
%% because the peer's permissions may cover only that one.
connect_in_other_family(Name, Port, Options, Timeout, Reason, ResolveMs) ->
    [Other] = [inet, inet6] -- [family()],
    case addresses(Name, Other, ResolveMs) of
        {ok, Addresses} ->
            case connect_in(family(), Name, Port, Options, Timeout) of
                {error, Reason} -> connect_first(Addresses, Port, Options, Timeout);
                Result -> Result
            end;
        {error, _} ->
            {error, Reason}
    end.

%% gen_tcp resolves names to IPv6 addresses if the inetrc has {tcp, inet6_tcp}.
family() ->
    case lists:member({tcp, inet6_tcp}, inet:get_rc()) of
        true -> inet6;
        false -> inet
    end.

connect_first([Address | Others], Port, Options, Timeout) ->
    case gen_tcp:connect(Address, Port, Options, Timeout) of
        {error, _} when Others =/= [] -> connect_first(Others, Port, Options, Timeout);
        Result -> Result
    end.

%% After a timeout, queries about this name, address or peer run in the background and count as
%% timed out. That ends when one is answered in time, or ForMs after the last timeout.
-spec unless_slow(Host :: term(), ForMs :: timeout(), fun(() -> Answer)) ->
    Answer | {error, timeout}.
unless_slow(Host, ForMs, Query) ->
    Ask = fun() ->
        Answer = Query(),
        ok = epmesh_shared_state:set_timed_out(Host, Answer =:= {error, timeout}),
        Answer
    end,
    case epmesh_shared_state:has_timed_out(Host, ForMs) of
        true ->
            _ = spawn(Ask),
            {error, timeout};
        false ->
            Ask()
    end.

%% Runs Ask in a separate process, which is killed after Timeout. That also closes its sockets.
-spec within(timeout(), fun(() -> Answer)) -> Answer | {error, term()}.
within(Timeout, Ask) ->
    {Pid, Mon} = spawn_monitor(fun() -> exit({answer, try_ask(Ask)}) end),
    receive
        {'DOWN', Mon, process, Pid, {answer, Answer}} -> Answer;
        {'DOWN', Mon, process, Pid, Reason} -> {error, Reason}
    after Timeout ->
        true = erlang:demonitor(Mon, [flush]),
        true = exit(Pid, kill),
        {error, timeout}
    end.

try_ask(Ask) ->
    try
        Ask()
    catch
        _:Reason -> {error, Reason}
    end.

%% Waits for a monitored process whose exit reason is its answer.
-spec await(Monitor :: reference()) -> term().
await(Monitor) -> await(Monitor, infinity, never).

%% Like await/1, but returns IfLate after Timeout. The process keeps running.
-spec await(Monitor :: reference(), timeout(), IfLate :: term()) -> term().
await(Monitor, Timeout, IfLate) ->
    receive
        {'DOWN', Monitor, process, _, Answer} -> Answer
    after Timeout -> IfLate
    end.
