%% Real peers, epmds and nodes for the suites, each with its own files in a directory.
%%
%% Nodes are controlled over standard input and output, so they are only connected as a test wants
%% it. Nothing uses a fixed port.
%%
%% bin/verify can run the nodes on another release: OTP_UNDER_TEST is the directory of that Erlang,
%% and OTP_UNDER_TEST_EBIN that of the modules compiled with it.
-module(epmesh_world).

-include("epmesh_test.hrl").

-export([free_port/0, peer/2, peer/4, kill/1, signal/2, gone/1]).
-export([c_epmd/1, c_epmd/2, output_until/2, stop_epmd/1, listener/1]).
-export([node/3, stop/1, stop_all/0, call/2, log/1, crashes/1]).
-export([is_other_release/0, ebin/0, tests/0, flags/0, tls/1, erl/3]).
-export([spawned/3, until/2, until/1, keep/1, release/1, suite_peer/2, case_dir/2]).
-export([deadlines/1, set_timeouts/1, set_timeouts/2, await_full_name/2, synced_log/1]).

%% The marker line that the wrapper shell prints when its program has exited.
-define(ENDED, "epmesh_world_program_ended").
-define(TIMES_FLAG, "-epmesh times (\\S+) ").

%% A port that stays free until this test uses it.
free_port() ->
    epmesh_test_ports:reserve().

%% Starts a real peer and waits until it serves.
peer(Dir, Port) ->
    peer(Dir, Port, ["--gossip-port", "0"], []).

%% Like peer/2, with these flags. By is a command prefix, such as ["ip", "netns", "exec", Name].
peer(Dir, Port, Flags, By) ->
    Command = filename:join(epmesh_tree:root(), "bin/epmesh"),
    Data = filename:join(Dir, "peer-" ++ integer_to_list(Port)),
    Args =
        ["start", "--epmd-port", integer_to_list(Port), "--http", "off", "--dns", "off"] ++
            ["--data-dir", Data | Flags],
    [First | Others] = By ++ [Command],
    Peer = spawned(First, Others ++ Args, Port),
    ok = until_up(maps:get(process, Peer), []),
    Peer.

%% Starts a program that is killed when the calling process exits. The wrapper shell kills its own
%% process group, because the program's pid may have been reused if the program has exited earlier.
spawned(Command, Args, Port) ->
    %% The child prints its id itself, so that it comes before the program's output.
    Script =
        "{ /bin/sh -c 'echo $$; exec \"$@\"' sh \"$@\"; echo " ?ENDED "; } </dev/null & "
        "cat >/dev/null; kill -9 0",
    Process = open_port(
        {spawn_executable, "/bin/sh"},
        [{args, ["-c", Script, "sh", Command | Args]}, {line, 1000}, stderr_to_stdout]
    ),
    receive
        {Process, {data, {eol, Pid}}} ->
            #{process => Process, pid => list_to_integer(Pid), port => Port}
    after ?HANG -> error({not_spawned, Command})
    end.

until_up(Process, Output) ->
    receive
        {Process, {data, {eol, ?ENDED}}} ->
            error({peer_has_ended, lists:reverse(Output)});
        {Process, {data, {_, Line}}} ->
            case string:find(Line, " is up: ") of
                nomatch -> until_up(Process, [Line | Output]);
                _ -> ok
            end
    after ?HANG ->
        error({peer_is_not_up, lists:reverse(Output)})
    end.

kill(#{pid := Pid} = Started) ->
    ok = signal(Started, "KILL"),
    until(fun() -> not alive(Pid) end).

signal(#{pid := Pid}, Signal) ->
    [] = os:cmd("kill -" ++ Signal ++ " " ++ integer_to_list(Pid)),
    ok.

alive(Pid) ->
    os:cmd("kill -0 " ++ integer_to_list(Pid)) =:= "".

%% Starts a C epmd and waits until it serves.
c_epmd(Port) ->
    c_epmd(Port, []).

c_epmd(Port, Flags) ->
    Epmd = spawned(os:find_executable("epmd"), ["-port", integer_to_list(Port) | Flags], Port),
    until(fun() -> listens(Port) end),
    Epmd.

%% The lines that a program has printed, up to one with this text.
output_until(#{process := Process} = Started, Text) ->
    receive
        {Process, {data, {_, Line}}} ->
            case string:find(Line, Text) of
                nomatch -> [Line | output_until(Started, Text)];
                _ -> [Line]
            end
    after ?HANG ->
        error({not_said, Text})
    end.

stop_epmd(Epmd) ->
    kill(Epmd).

listens(Port) ->
    case gen_tcp:connect({127, 0, 0, 1}, Port, []) of
        {ok, Socket} -> ok =:= gen_tcp:close(Socket);
        {error, _} -> false
    end.

%% A server that calls Treat for each connection, until the caller ends.
listener(Handle) ->
    Options = [binary, {active, false}, {reuseaddr, true}, {ip, {127, 0, 0, 1}}, {backlog, 128}],
    {ok, Listen} = gen_tcp:listen(0, Options),
    {ok, Port} = inet:port(Listen),
    Acceptor = spawn_link(fun() ->
        receive
            go -> accept(Listen, Handle)
        end
    end),
    ok = gen_tcp:controlling_process(Listen, Acceptor),
    Acceptor ! go,
    Port.

accept(Listen, Handle) ->
    {ok, Socket} = gen_tcp:accept(Listen),
    Handler = spawn(fun() ->
        receive
            go -> Handle(Socket)
        end
    end),
    ok = gen_tcp:controlling_process(Socket, Handler),
    Handler ! go,
    accept(Listen, Handle).

%% Calls Start in a process that outlives init_per_suite, so that the peers and nodes it starts do
%% too.
-spec keep(fun(() -> Result)) -> {Keeper :: pid(), Result}.
keep(Start) ->
    Caller = self(),
    {Keeper, Monitor} = spawn_monitor(fun() ->
        Caller ! {self(), Start()},
        receive
            release -> stop_all()
        end
    end),
    receive
        {Keeper, Result} -> {Keeper, Result};
        {'DOWN', Monitor, process, _, Reason} -> error(Reason)
    end.

-spec release(Keeper :: pid()) -> ok.
release(Keeper) ->
    Monitor = monitor(process, Keeper),
    Keeper ! release,
    receive
        {'DOWN', Monitor, process, _, _} -> ok
    end.

%% Starts a peer for a whole suite, with additional flags. Adds its `port` to Config, and the
%% `keeper` that end_per_suite must pass to release/1.
suite_peer(Flags, Config) ->
    Port = free_port(),
    Dir = proplists:get_value(priv_dir, Config),
    {Keeper, _} = keep(fun() -> peer(Dir, Port, ["--gossip-port", "0" | Flags], []) end),
    [{port, Port}, {keeper, Keeper} | Config].

%% Creates a directory for the files of one test case, and returns its path.
case_dir(Case, Config) ->
    Dir = filename:join(proplists:get_value(priv_dir, Config), Case),
    ok = filelib:ensure_dir(filename:join(Dir, "x")),
    Dir.

%% The environment variable that overrides a new VM's client timeouts. The keys are names from
%% epmesh_times, or `all`. Other timeouts are inherited from this VM's ERL_ZFLAGS.
-spec deadlines(#{atom() => pos_integer()}) -> {string(), string()}.
deadlines(Given) ->
    Times = lists:flatten(io_lib:format("-epmesh times ~w ", [times(Given)])),
    Others = re:replace(os:getenv("ERL_ZFLAGS", ""), ?TIMES_FLAG, "", [global, {return, list}]),
    {"ERL_ZFLAGS", Times ++ Others}.

times(Given) ->
    case re:run(os:getenv("ERL_ZFLAGS", ""), ?TIMES_FLAG, [{capture, all_but_first, list}]) of
        {match, [Text]} ->
            {ok, Tokens, _} = erl_scan:string(Text ++ "."),
            {ok, Inherited} = erl_parse:parse_term(Tokens),
            maps:to_list(Given) ++ Inherited;
        nomatch ->
            maps:to_list(Given)
    end.

%% Replaces the timeout overrides of this VM's client. Timers that already run are not affected.
-spec set_timeouts(#{atom() => pos_integer()}) -> ok.
set_timeouts(Given) ->
    application:set_env(epmesh, times, times(Given), [{persistent, true}]).

%% Like set_timeouts/1, on another node. Loads the application first, because loading it later
%% would overwrite the setting with the node's flags.
-spec set_timeouts(map(), #{atom() => pos_integer()}) -> ok.
set_timeouts(Node, Given) ->
    _ = call(Node, {application, load, [epmesh]}),
    call(Node, {application, set_env, [epmesh, times, times(Given)]}).

%% Waits until the peer has verified a node's full name, since rules match the node only after that.
%% The peer must ask a node that does not use the client for its host part.
-spec await_full_name(Asker :: map(), node()) -> ok.
await_full_name(Asker, Name) ->
    until(fun() ->
        case call(Asker, {epmesh, lookup, [Name]}) of
            {ok, #{host_is := verified}} -> true;
            Other -> Other
        end
    end).

%% Whether nodes run on another release than this VM.
is_other_release() ->
    os:getenv("OTP_UNDER_TEST") =/= false.

%% OTP 23 and 24 lack OTP's module `peer`, so nodes on another release load it from the test
%% modules.
controllable() ->
    case is_other_release() of
        true -> ["-pa", tests()];
        false -> []
    end.

erl_command() ->
    case os:getenv("OTP_UNDER_TEST") of
        false -> {os:find_executable("erl"), []};
        Otp -> {filename:join(epmesh_tree:root(), "bin/test-lib/otp-erl.sh"), [Otp]}
    end.

ebin() ->
    os:getenv("OTP_UNDER_TEST_EBIN", filename:join(code:lib_dir(epmesh), "ebin")).

flags() ->
    ["-start_epmd", "false", "-epmd_module", "epmesh_epmd", "-setcookie", "epmesh"] ++
        ["-pa", ebin(), tests()].

%% The directory of the compiled test modules, for the code path of nodes.
tests() ->
    os:getenv("OTP_UNDER_TEST_EBIN", filename:dirname(code:which(?MODULE))).

%% Flags for a TLS node that has a certificate, and does not verify those of other nodes.
tls(Dir) ->
    Chain = #{
        root => [{key, {rsa, 2048, 65537}}],
        intermediates => [],
        peer => [{key, {rsa, 2048, 65537}}]
    },
    #{server_config := Server} =
        public_key:pkix_test_data(#{server_chain => Chain, client_chain => Chain}),
    {KeyType, Key} = proplists:get_value(key, Server),
    Pem = public_key:pem_encode([
        {KeyType, Key, not_encrypted},
        {'Certificate', proplists:get_value(cert, Server), not_encrypted}
    ]),
    PemFile = filename:join(Dir, "node.pem"),
    ok = file:write_file(PemFile, Pem),
    Options = filename:join(Dir, "tls.config"),
    ok = file:write_file(
        Options,
        io_lib:format("[{server,[{certfile,~p}]},{client,[{verify,verify_none}]}].~n", [PemFile])
    ),
    ["-ssl_dist_optfile", Options].

%% Starts a node. Options: port (of epmd or peer), flags (default: flags()), more args, env, host,
%% longnames, wait_boot, exec, deadlines (see deadlines/1).
node(Dir, Name, Options) ->
    #{port := Port} = Options,
    Log = filename:join(Dir, atom_to_list(Name) ++ "-" ++ unique() ++ ".log"),
    Logger = io_lib:format(
        "[{handler,default,logger_std_h,#{config=>#{file=>~p}}}]", [Log]
    ),
    Env =
        [{"ERL_EPMD_PORT", integer_to_list(Port)}, deadlines(maps:get(deadlines, Options, #{}))] ++
            maps:get(env, Options, []),
    Args =
        maps:get(flags, Options, flags()) ++ maps:get(args, Options, []) ++ controllable() ++
            ["-kernel", "logger", lists:flatten(Logger)],
    Named =
        case Name of
            undefined -> #{};
            _ -> #{name => Name, host => maps:get(host, Options, "localhost")}
        end,
    Start = Named#{
        %% Closing standard input stops a node at once. The other shutdown options take seconds.
        shutdown => close,
        longnames => maps:get(longnames, Options, false),
        connection => standard_io,
        wait_boot => maps:get(wait_boot, Options, ?HANG),
        args => Args,
        env => Env
    },
    Exec = maps:get(exec, Options, erl_command()),
    {ok, Control, Full} = peer:start_link(Start#{exec => Exec}),
    Pid = list_to_integer(peer:call(Control, os, getpid, [], ?HANG)),
    Node = #{control => Control, node => Full, log => Log, pid => Pid},
    _ = put(?MODULE, [Node | started()]),
    Node.

%% Stops the nodes that this process has started, and waits until their names are free for reuse.
stop_all() ->
    Nodes = started(),
    lists:foreach(fun close/1, Nodes),
    lists:foreach(fun gone/1, Nodes),
    _ = put(?MODULE, []),
    ok.

close(#{control := Control}) ->
    try
        peer:stop(Control)
    catch
        %% The node has already stopped.
        exit:_ -> ok
    end.

gone(#{pid := Pid}) ->
    until(fun() -> not alive(Pid) end).

started() ->
    case get(?MODULE) of
        undefined -> [];
        Started -> Started
    end.

unique() ->
    integer_to_list(erlang:unique_integer([positive])).

stop(Node) ->
    ok = close(Node),
    gone(Node).

call(#{control := Control}, {Module, Function, Args}) ->
    peer:call(Control, Module, Function, Args, ?HANG).

log(#{log := Log}) ->
    case file:read_file(Log) of
        {ok, Text} -> Text;
        {error, enoent} -> <<>>
    end.

%% Flushes the node's log and returns it. Retries, because filesync gives up after 10 s on a busy
%% machine.
-spec synced_log(map()) -> binary().
synced_log(Node) ->
    until(fun() -> call(Node, {logger_std_h, filesync, [default]}) =:= ok end),
    log(Node).

%% The lines about crashes in a node's log.
crashes(Node) ->
    [
        Line
     || Line <- binary:split(log(Node), <<"\n">>, [global]),
        binary:match(Line, [
            <<"CRASH">>, <<"crash">>, <<"terminating">>, <<"Error in process">>, <<"SUPERVISOR">>
        ]) =/= nomatch
    ].

%% Runs a node to its end; returns its exit code and output.
erl(Port, Args, Env) ->
    Settings = [{"ERL_EPMD_PORT", integer_to_list(Port)}, {"ERL_CRASH_DUMP", "/dev/null"} | Env],
    {Erl, First} = erl_command(),
    Start = [{args, First ++ ["-noinput" | Args]}, {env, Settings}],
    Options = [stderr_to_stdout, exit_status, binary],
    output(open_port({spawn_executable, Erl}, Start ++ Options), <<>>).

output(Process, Output) ->
    receive
        {Process, {data, Data}} -> output(Process, <<Output/binary, Data/binary>>);
        {Process, {exit_status, Status}} -> {Status, Output}
    after ?HANG -> error({no_end, Output})
    end.

%% Waits until something is true; fails with its last value.
until(Holds) ->
    until(Holds, ?HANG).

until(Holds, TimeoutMs) ->
    until_deadline(Holds, erlang:monotonic_time(millisecond) + TimeoutMs).

until_deadline(Holds, Deadline) ->
    case Holds() of
        true ->
            ok;
        Not ->
            erlang:monotonic_time(millisecond) < Deadline orelse error({still, Not}),
            receive
            after 10 -> until_deadline(Holds, Deadline)
            end
    end.
