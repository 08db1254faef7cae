defmodule PartitionTest do
  use ExUnit.Case

  setup_all do
    {:ok, _} = :net_kernel.start([:"test@127.0.0.1", :longnames])
    :ok
  end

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
  defp start_node(name) do
    options = %{name: name, host: ~c"127.0.0.1", connection: :standard_io}
    {:ok, _, node} = :peer.start_link(options)
    true = Node.connect(node)
    node
  end
end
