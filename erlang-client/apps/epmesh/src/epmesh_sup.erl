%% Started with distribution: owns the table of names, and supervises the two processes behind it.
%%
%% net_sup stops distribution if one of its children ends, so this one never does: each process
%% runs under an epmesh_restarter, which ends only if it is killed.
-module(epmesh_sup).

-behaviour(supervisor).

-export([start_link/0, init/1]).

-spec start_link() -> {ok, pid()} | ignore | {error, term()}.
start_link() ->
    case whereis(?MODULE) of
        undefined -> supervisor:start_link({local, ?MODULE}, ?MODULE, []);
        %% The application was started before distribution.
        _ -> ignore
    end.

init([]) ->
    ok = load_before_mix(),
    ok = epmesh_names:create(),
    Children = [epmesh_restarter:child_spec(M) || M <- [epmesh_session, epmesh_registration]],
    {ok, {#{strategy => one_for_one, intensity => 1000000, period => 1}, Children}}.

%% Mix removes all that its project does not list from the code path, also the client in ERL_LIBS.
%% Other nodes start faster if they load only the modules that they use.
load_before_mix() ->
    case lists:member("mix", [filename:basename(A) || A <- init:get_plain_arguments()]) of
        true ->
            code:ensure_modules_loaded([
                list_to_atom(Name)
             || {Name, _File, false} <- code:all_available(),
                Prefix <- ["epmesh", "epmdless", "epmdpxy"],
                lists:prefix(Prefix, Name)
            ]);
        false ->
            ok
    end.
