%% Supervises the client's servers for epmesh_owner.
%%
%% Its crash would stop distribution, so it never gives up: each server runs under an
%% epmesh_restarter, which ends only if it is killed.
-module(epmesh_sup).

-behaviour(supervisor).

-export([start_link/0, preload/0, init/1]).

-spec start_link() -> {ok, pid()} | ignore | {error, term()}.
start_link() ->
    supervisor:start_link({local, ?MODULE}, ?MODULE, []).

init([]) ->
    ok = preload(),
    InContainer = epmesh_container:detect(),
    ok = epmesh_names:set(in_container, InContainer),
    Servers =
        [epmesh_streams, epmesh_session, epmesh_registration, epmesh_standing] ++
            [epmesh_local_registration || InContainer],
    Children = resolver() ++ lists:map(fun epmesh_restarter:child_spec/1, Servers),
    {ok, {#{strategy => one_for_one, intensity => 1000000, period => 1}, Children}}.

%% The kernel starts the system's resolver at its first use, during the boot under net_sup. But
%% that waits for the registration, which would wait for the peer's address.
resolver() ->
    [
        #{id => resolver, start => {inet_gethost_native, start_link, []}, restart => temporary}
     || whereis(kernel_safe_sup) =:= undefined,
        whereis(inet_gethost_native_sup) =:= undefined,
        {ok, {[[_ | _] = _Name], _Port}} <- [epmesh_connector:peer()]
    ].

%% Loads all modules if they may not be there later. An upgrade of the peer replaces the client in
%% a volume, and Mix removes all that its project does not list from the code path. Other nodes
%% start faster if they load only the modules that they use.
%%
%% This uses no other module of the client: a release with an older copy has loaded only those that
%% it knew.
-spec preload() -> ok | {error, [{module(), term()}]}.
preload() ->
    IsMix = lists:member("mix", [filename:basename(A) || A <- init:get_plain_arguments()]),
    case {IsMix, init:get_argument(epmesh_preload)} of
        {true, _} -> load([Name || {Name, _File, false} <- code:all_available()]);
        {false, {ok, _}} -> load(modules_in(filename:dirname(code:which(?MODULE))));
        {false, error} -> ok
    end.

%% The file server may not run yet.
modules_in(Directory) ->
    case erl_prim_loader:list_dir(Directory) of
        {ok, Files} -> [filename:rootname(F) || F <- Files, filename:extension(F) =:= ".beam"];
        %% Removed since an earlier start of distribution, which has loaded them.
        error -> []
    end.

load(Names) ->
    code:ensure_modules_loaded([
        list_to_atom(Name)
     || Name <- Names,
        Prefix <- ["epmesh", "epmdless", "epmdpxy", "Elixir.Cluster.Strategy.Epmesh"],
        lists:prefix(Prefix, Name)
    ]).
