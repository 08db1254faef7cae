%% Runs in every VM that has the flags of "epmesh env --client", with or without distribution.
%%
%% Those flags only load this module, with code:ensure_modules_loaded/1. A call with -s would stop
%% every VM once the client is uninstalled, and -eval would slow down every start.
%%
%% Like epmesh_epmd, this module must load on an OTP that is too old for the other modules.
-module(epmesh_preload).

-on_load(run/0).

-spec run() -> ok.
run() ->
    case erlang:system_info(otp_release) of
        "23" -> ok;
        "24" -> ok;
        _ -> refresh(code:ensure_loaded(epmesh_name_servers))
    end.

refresh({module, _}) ->
    ok = epmesh_name_servers:refresh();
%% The VM is in embedded mode, and its release does not have the client.
refresh({error, _}) ->
    ok.
