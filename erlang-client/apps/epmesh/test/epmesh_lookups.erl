%% Lookups as distribution makes them, run on the node itself.
-module(epmesh_lookups).

-export([all/1, net_kernel_latency/1]).

all(Nodes) ->
    [
        {Name, epmesh_epmd:address_please(Name, "localhost", inet)}
     || N <- lists:seq(1, Nodes), Name <- ["n" ++ integer_to_list(N)]
    ].

%% net_kernel's longest response time in microseconds, while it is asked to connect.
net_kernel_latency(Node) ->
    _ = spawn(net_kernel, connect_node, [Node]),
    lists:max([
        Micros
     || _ <- lists:seq(1, 20), {Micros, _} <- [timer:tc(net_kernel, get_net_ticktime, [])]
    ]).
