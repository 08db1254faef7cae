defmodule RandomPartitionsTest do
  use ExUnit.Case, async: true
  @moduletag :epmesh

  test "pg agrees after random partitions" do
    nodes = for _ <- 1..5, do: start_node()

    members =
      for _round <- 1..20 do
        [a, b, c, d, e] = Enum.shuffle(nodes)
        halves = [[a, b], [c, d, e]]
        bridge = [[a, b, c], [c, d, e]]
        ring = [[a, b], [b, c], [c, d], [d, e], [e, a]]
        groups = Enum.random([halves, bridge, ring])
        {:ok, _} = :epmesh.partition(groups, treatment: :reset, for: :caller)
        Enum.each(groups, &connect/1)

        member = Node.spawn(a, :timer, :sleep, [:infinity])
        :ok = :erpc.call(a, :pg, :join, [:workers, member])
        eventually(fn -> member in members(b) end)
        refute member in members(d)
        member
      end

    {:ok, []} = :epmesh.partition([nodes])
    connect(nodes)
    for node <- nodes, do: eventually(fn -> members(node) == Enum.sort(members) end)
  end

  defp start_node do
    args = ~w(-connect_all false -kernel start_pg true)c
    options = %{name: :peer.random_name(), host: ~c"127.0.0.1", args: args}
    {:ok, _, node} = :peer.start_link(options)
    node
  end

  defp connect(nodes) do
    for x <- nodes, y <- nodes do
      eventually(fn -> :erpc.call(x, :net_adm, :ping, [y]) == :pong end)
    end
  end

  defp members(node), do: Enum.sort(:erpc.call(node, :pg, :get_members, [:workers]))

  defp eventually(check) do
    assert check.() or Enum.any?(Stream.take(Stream.interval(10), 1000), fn _ -> check.() end)
  end
end
