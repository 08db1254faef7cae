%% Gives a starting VM the system's current name servers and search domains.
%%
%% An inetrc cannot put the peer before the servers of resolv.conf, so epmesh's inetrc lists a copy
%% of them. That copy is out of date after a change of network, unless a running peer maintains it.
-module(epmesh_name_servers).

-export([refresh/0]).

%% The marker with which epmesh (the Java class Inetrc) begins its part of the inetrc file, when
%% that part lists the peer and the system's name servers.
-define(MARK, <<"%% epmesh writes the rest of this file. Do not edit it.\n{resolv_conf, \"\"}.">>).

%% Changes nothing if the VM has other name servers than those that epmesh wrote.
-spec refresh() -> ok.
refresh() ->
    case {written_servers(os:getenv("ERL_INETRC")), application:get_env(kernel, inetrc)} of
        {[Peer | _] = Written, undefined} ->
            case inet_db:res_option(nameservers) of
                Written -> use(Peer, system_settings());
                _ -> ok
            end;
        _ ->
            ok
    end.

written_servers(false) ->
    [];
written_servers(Inetrc) ->
    [
        {Address, Port}
     || [_Own, Ours] <- [binary:split(read(Inetrc), ?MARK)],
        Line <- binary:split(Ours, <<"\n">>, [global]),
        {ok, Tokens, _} <- [erl_scan:string(binary_to_list(Line))],
        {ok, {nameserver, Address, Port}} <- [erl_parse:parse_term(Tokens)]
    ].

system_settings() ->
    File = filename:join(os:getenv("ERL_INET_ETC_DIR", "/etc"), "resolv.conf"),
    {ok, Settings} = inet_parse:resolv(File, {chars, read(File)}),
    Settings.

%% inet_db rejects a malformed value, and keeps the one from the inetrc.
use(Peer, Settings) ->
    Servers = [{Address, 53} || {nameserver, Address} <- Settings],
    _ = inet_db:res_option(nameservers, [Peer | Servers -- [Peer]]),
    _ = inet_db:res_option(search, lists:foldl(fun search/2, [], Settings)),
    ok.

search({search, Domains}, _Earlier) -> Domains;
search({domain, [_ | _] = Domain}, _Earlier) -> [Domain];
search(_Setting, Earlier) -> Earlier.

%% Uses erl_prim_loader, because the file server may not be running yet. An unreadable file counts
%% as empty, as it does for Erlang's resolver.
read(File) ->
    case erl_prim_loader:get_file(File) of
        {ok, Text, _} -> Text;
        error -> <<>>
    end.
