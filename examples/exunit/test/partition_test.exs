defmodule PartitionTest do
  use ExUnit.Case, async: true
  @moduletag :epmesh

  test "a node is cut off, and comes back" do
    [a, b] = Enum.map([:a, :b], &start_node/1)
    Node.monitor(a, true)

    {:ok, []} = :epmesh.cut_cables(a, "*", treatment: :reset, for: :caller)
    assert_receive {:nodedown, ^a}, 10_000
    assert :erpc.call(b, :net_adm, :ping, [a]) == :pang

    :ok = :epmesh.fix_cables(a, "*")
    assert Node.ping(a) == :pong
  end

  # Controlled over standard I/O, the node survives a cut from the test's own node.
  # Without connect_all, it does not connect to the nodes of other tests.
  defp start_node(prefix) do
    {:ok, _, node} =
      :peer.start_link(%{
        name: :peer.random_name(prefix),
        host: ~c"127.0.0.1",
        connection: :standard_io,
        args: ~w(-connect_all false)c
      })

    true = Node.connect(node)
    node
  end
end
