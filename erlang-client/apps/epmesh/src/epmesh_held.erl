%% Rules that end with the calling process. The peer ends such a rule when its session closes.
%% The caller owns that socket, so it closes however the process or its VM ends. The process
%% dictionary has the sockets, so that a loop of cuts and fixes does not collect them.
-module(epmesh_held).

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

%% True only if nothing of the rule can be left, since closing its session would end the rest.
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
