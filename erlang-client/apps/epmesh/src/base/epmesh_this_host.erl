%% The names, addresses and random numbers of this host or container. No function here asks DNS.
-module(epmesh_this_host).

-export([is_own_host/1, is_own_name/1, is_own_address/1, addresses/0, in_hosts_file/1, random/0]).
-export([is_loopback/1]).

%% Whether the system itself has this host name or address.
-spec is_own_host(binary()) -> boolean().
is_own_host(Host) ->
    case inet:parse_strict_address(binary_to_list(Host)) of
        {ok, Address} -> is_own_address(Address);
        {error, einval} -> Host =:= <<"localhost">> orelse is_own_name(Host)
    end.

%% Whether this is the system's host name, with or without its domain.
-spec is_own_name(binary()) -> boolean().
is_own_name(Host) ->
    {ok, Name} = inet:gethostname(),
    lists:member(binary_to_list(Host), [Name, net_adm:localhost()]).

-spec is_own_address(inet:ip_address()) -> boolean().
is_own_address({127, _, _, _}) -> true;
is_own_address({0, 0, 0, 0}) -> true;
is_own_address(Address) -> lists:member(Address, addresses()).

%% Whether an address is loopback. A host name, which an endpoint may have instead, is not.
-spec is_loopback(term()) -> boolean().
is_loopback({127, _, _, _}) -> true;
is_loopback({0, 0, 0, 0, 0, 16#ffff, High, _}) -> High bsr 8 =:= 127;
is_loopback(Address) -> Address =:= {0, 0, 0, 0, 0, 0, 0, 1}.

%% The addresses of all network interfaces, or only ::1 if a sandbox forbids listing them.
-spec addresses() -> [inet:ip_address()].
addresses() ->
    case inet:getifaddrs() of
        {ok, Interfaces} -> [Address || {_, Options} <- Interfaces, {addr, Address} <- Options];
        {error, _} -> [{0, 0, 0, 0, 0, 0, 0, 1}]
    end.

%% The addresses that /etc/hosts gives a name.
-spec in_hosts_file(Host :: binary()) -> [inet:ip_address()].
in_hosts_file(Host) ->
    Name = re:replace(Host, "\\W", "\\\\&", [global]),
    Line = ["^[ \\t]*+([^#\\s]++)[^#\\n]*[ \\t]", Name, "(?![^#\\s])"],
    case re:run(hosts_file(), Line, [global, multiline, caseless, {capture, [1], list}]) of
        {match, Found} -> [A || [Text] <- Found, {ok, A} <- [inet:parse_strict_address(Text)]];
        nomatch -> []
    end.

%% Uses prim_file, because distribution starts before the file server. As for the system's
%% resolver, a file that cannot be read has no names.
hosts_file() ->
    case prim_file:read_file("/etc/hosts") of
        {ok, Text} -> Text;
        {error, _} -> <<>>
    end.

%% Returns 16 secure random bytes. Uses prim_file, because the file server may not be running yet.
-spec random() -> {ok, binary()} | error.
random() ->
    case prim_file:open("/dev/urandom", [read, binary]) of
        {ok, File} ->
            {ok, <<_:128>> = Bytes} = prim_file:read(File, 16),
            ok = prim_file:close(File),
            {ok, Bytes};
        {error, _} ->
            case code:ensure_loaded(crypto) of
                {module, Crypto} -> {ok, Crypto:strong_rand_bytes(16)};
                {error, _} -> error
            end
    end.
