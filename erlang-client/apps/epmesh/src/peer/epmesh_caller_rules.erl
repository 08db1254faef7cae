%% Tracks cuts and delays that end with the calling process (for => caller). The peer ends such a
%% rule when the session that made it closes. The caller owns the session's socket, which therefore
%% closes however the process or its VM ends. The sockets are listed in the process dictionary, so
%% that a loop of cuts and fixes can close them instead of leaking them.
-module(epmesh_caller_rules).

-export([keep/3, release/1]).

%% Keeps the session in which a request has made a rule.
-spec keep(gen_tcp:socket(), epmesh_cable_codec:request(), epmesh:rule_id()) -> ok.
keep(Socket, {partition, _, _, _, _}, none) ->
    gen_tcp:close(Socket);
keep(Socket, Request, Id) ->
    put({?MODULE, Socket}, {Request, Id}),
    ok.

%% Closes the caller's sessions whose rules the peer has just ended or replaced for this request.
-spec release(epmesh_cable_codec:request()) -> ok.
release(Request) ->
    lists:foreach(
        fun(Socket) ->
            erase({?MODULE, Socket}),
            ok = gen_tcp:close(Socket)
        end,
        [Socket || {{?MODULE, Socket}, {Held, Id}} <- get(), ends(Request, Held, Id)]
    ).

%% Whether the request ends or replaces all of a rule. If part of the rule remains, its session must
%% stay open, because closing it would end that part too.
ends({fix, undefined}, _Held, _Id) ->
    true;
ends({fix_rule, Id}, _Held, Id) ->
    true;
ends({fix, Sides}, {cut, Held, _, _, _}, _Id) ->
    canonical(Sides, false) =:= canonical(Held, false);
ends({cut, Sides, OneWay, _, _}, {cut, Held, OneWay, _, _}, _Id) ->
    canonical(Sides, OneWay) =:= canonical(Held, OneWay);
ends({partition, Groups, _, _, _}, {partition, Held, _, _, _}, _Id) ->
    ordsets:is_subset(lists:usort(lists:append(Held)), lists:usort(lists:append(Groups)));
ends(_Request, _Held, _Id) ->
    false.

canonical({Left, Right}, _OneWay = true) -> [lists:usort(Left), lists:usort(Right)];
canonical(Sides, _OneWay = false) -> lists:sort(canonical(Sides, true)).
