%% Supervises the client's servers for epmesh_owner.
%%
%% Its crash would stop distribution, so it never gives up: each server runs under an
%% epmesh_restarter, which ends only if it is killed.
-module(epmesh_sup).

-behaviour(supervisor).

-export([start_link/0, load_whole/0, init/1]).

-spec start_link() -> {ok, pid()} | ignore | {error, term()}.
start_link() ->
    supervisor:start_link({local, ?MODULE}, ?MODULE, []).

init([]) ->
    Place = epmesh_situation:detect_place(),
    ok = epmesh_shared_state:set_place(Place),
    #{has_own_epmd := HasRemotePeer} = epmesh_situation:facts(Place),
    ok = epmesh_peer_choice:use_own([It || HasRemotePeer, It <- epmesh_own_peer:at_epmd_port()]),
    Servers =
        [Relay || {module, Relay} <- [code:ensure_loaded(epmesh_streams)]] ++
            [epmesh_session, epmesh_registration, epmesh_name_status] ++
            [epmesh_local_registration || HasRemotePeer],
    Children = resolver() ++ lists:map(fun epmesh_restarter:child_spec/1, Servers),
    {ok, {#{strategy => one_for_one, intensity => 1000000, period => 1}, Children}}.

%% Starts OTP's native resolver if a peer is given by host name and the node is still booting.
%% Otherwise OTP would start the resolver on first use under net_sup. But net_sup is blocked until
%% the node has registered, and registering needs the peer's address.
resolver() ->
    [
        #{id => resolver, start => {inet_gethost_native, start_link, []}, restart => temporary}
     || whereis(kernel_safe_sup) =:= undefined,
        whereis(inet_gethost_native_sup) =:= undefined,
        {ok, Peers} <- [epmesh_connector:peers()],
        lists:any(fun({[Host | _], _}) -> is_list(Host) end, epmesh_connector:unresolved() ++ Peers)
    ].

%% Loads all modules of the client, and of the epmdless library if that is on the code path. Loading
%% them later is unsafe: an upgrade may have replaced their files, and Mix may have pruned the path.
%%
%% This function calls no other module of the client, because a release built with an older client
%% has loaded only the modules that it knew. Keep the function's name: epmesh_epmd of the previous
%% release calls it.
-spec load_whole() -> ok | {error, [{module(), term()}]}.
load_whole() ->
    %% A Mix release's rpc, pid or stop is no node that keeps running, and needs half of them.
    IsCommand = lists:member("--rpc-eval", init:get_plain_arguments()) andalso not keeps_running(),
    case IsCommand andalso code:get_mode() =:= interactive of
        true -> ok;
        false -> load_all()
    end.

keeps_running() ->
    [It || It <- init:get_plain_arguments(), It =:= "--no-halt" orelse It =:= "+iex"] =/= [].

load_all() ->
    Files = [File || Module <- [?MODULE, epmdless_sharing], [_ | _] = File <- [code:which(Module)]],
    Modules = [
        list_to_atom(Name)
     || File <- Files,
        Name <- modules_in(filename:dirname(File)),
        Prefix <- ["epmesh", "epmdless", "epmdpxy", "Elixir.Cluster.Strategy.Epmesh"],
        lists:prefix(Prefix, Name),
        %% Skip epmesh_preload in an embedded boot, which runs on_load functions only after
        %% distribution has started.
        {Name, code:get_mode()} =/= {"epmesh_preload", embedded}
    ],
    case replace_older(Modules) of
        ok -> code:ensure_modules_loaded(Modules);
        {error, _} = Error -> Error
    end.

%% Before the client first starts, a call such as net_adm:names/0 may have loaded some modules, and
%% an upgrade may have replaced their files since. The three modules that are left out work with any
%% version.
replace_older(Modules) ->
    Older = [
        Module
     || not erlang:module_loaded(epmesh_owner),
        Module <- Modules -- [?MODULE, epmesh_epmd, epmesh_preload],
        erlang:module_loaded(Module),
        code:module_status(Module) =:= modified
    ],
    case Older of
        [] -> ok;
        _ -> code:atomic_load(Older)
    end.

%% Uses erl_prim_loader, because the file server may not be running yet.
modules_in(Directory) ->
    case erl_prim_loader:list_dir(Directory) of
        {ok, Files} -> [filename:rootname(F) || F <- Files, filename:extension(F) =:= ".beam"];
        %% The directory was removed after an earlier start of distribution loaded the modules.
        error -> []
    end.
