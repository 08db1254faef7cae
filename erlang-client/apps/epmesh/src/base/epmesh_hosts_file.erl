%% Makes a VM with the client read the peer's file hosts.client instead of its file hosts.
%%
%% In the file hosts, a host without an epmd has a loopback address at which the peer answers for
%% it. A node with the client does not need that address, and a library that connects to any other
%% port of that host would reach a service of this host.
-module(epmesh_hosts_file).

-export([switch/0]).

%% The marker with which epmesh (the Java class Inetrc) begins its part of the inetrc file.
-define(INETRC_MARK, <<"%% epmesh writes the rest of this file. Do not edit it.\n">>).

%% Changes nothing if the VM does not read a peer's hosts file. May be called more than once.
-spec switch() -> ok.
switch() ->
    Inetrcs = [application:get_env(kernel, inetrc, false), os:getenv("ERL_INETRC")],
    lists:foreach(fun switch/1, lists:flatmap(fun written_settings/1, Inetrcs)).

written_settings(Inetrc) when is_list(Inetrc) ->
    [
        Setting
     || {ok, Text} <- [read(Inetrc)],
        [_Own, Ours] <- [binary:split(Text, ?INETRC_MARK)],
        Line <- binary:split(Ours, <<"\n">>, [global]),
        {ok, Tokens, _} <- [erl_scan:string(binary_to_list(Line))],
        {ok, Setting} <- [erl_parse:parse_term(Tokens)]
    ];
written_settings(_None) ->
    [].

switch({hosts_file, File}) ->
    case inet_db:res_option(hosts_file) =:= File of
        true -> ok = inet_db:set_hosts_file(File ++ ".client");
        false -> ok
    end;
%% The application has its own hosts file, so Erlang has read the peer's once, at its start.
switch({file, hosts, File}) ->
    Lines = lines(File),
    Aliases = [Address || {{127, High, _, _} = Address, _, _} <- Lines, High >= 128],
    lists:foreach(fun inet_db:del_host/1, Aliases),
    lists:foreach(fun add_host/1, lines(File ++ ".client") -- Lines);
switch(_OtherSetting) ->
    ok.

lines(File) ->
    case read(File) of
        {ok, Text} ->
            {ok, Lines} = inet_parse:hosts(File, {chars, Text}),
            Lines;
        error ->
            []
    end.

%% inet_db:add_host/2 replaces the names of an address, so the present ones are passed too.
add_host({Address, Name, _NoAliases}) ->
    case inet_hosts:gethostbyaddr(Address) of
        {ok, {hostent, First, Others, _Family, _Length, _Addresses}} ->
            inet_db:add_host(Address, [First | Others] ++ ([Name] -- [First | Others]));
        {error, _} ->
            inet_db:add_host(Address, [Name])
    end.

%% Uses erl_prim_loader, because the file server may not be running yet.
read(File) ->
    case erl_prim_loader:get_file(File) of
        {ok, Text, _} -> {ok, Text};
        error -> error
    end.
