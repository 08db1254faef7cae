%% The names, addresses and random numbers of this host or container. No function here asks DNS.
-module(epmesh_this_host).

-export([is_own_host/1, is_own_name/1, is_own_address/1, addresses/0, in_hosts_file/1, random/0]).
-export([is_loopback/1, first_bytes/2]).

-include_lib("kernel/include/file.hrl").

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

%% Files are opened raw, because distribution starts before the file server. As for the system's
%% resolver, a file that cannot be read has no names.
hosts_file() ->
    case file:read_file_info("/etc/hosts", [raw, {time, posix}]) of
        {ok, #file_info{size = Size}} -> first_bytes("/etc/hosts", Size);
        {error, _} -> <<>>
    end.

%% The start of a file, which is empty if the file cannot be read.
-spec first_bytes(file:filename(), non_neg_integer()) -> binary().
first_bytes(Path, Count) ->
    case file:open(Path, [raw, read, binary]) of
        {ok, File} ->
            Read = file:read(File, Count),
            ok = file:close(File),
            case Read of
                {ok, <<Bytes/binary>>} -> Bytes;
                _EofOrError -> <<>>
            end;
        {error, _} ->
            <<>>
    end.

%% Returns 16 secure random bytes.
-spec random() -> {ok, binary()} | error.
random() ->
    case first_bytes("/dev/urandom", 16) of
        <<_:128>> = Bytes ->
            {ok, Bytes};
        _NoDevice ->
            case code:ensure_loaded(crypto) of
                {module, Crypto} -> {ok, Crypto:strong_rand_bytes(16)};
                {error, _} -> error
            end
    end.
