ExUnit.start()

# "epmesh run" sets this variable. Without it, the tests with the tag :epmesh are excluded.
if System.get_env("EPMESH_OPERATOR_FILE") do
  unless Node.alive?(), do: {:ok, _} = :net_kernel.start([:"test@127.0.0.1", :longnames])
else
  ExUnit.configure(exclude: [:epmesh | ExUnit.configuration()[:exclude]])
  Code.put_compiler_option(:no_warn_undefined, [:epmesh])
end
