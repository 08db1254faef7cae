# Lets mix compile this application without rebar3. The facts are in src/epmesh.app.src.
defmodule Epmesh.MixProject do
  use Mix.Project

  {:ok, [{:application, :epmesh, app}]} = :file.consult(Path.join(__DIR__, "src/epmesh.app.src"))
  @app app

  def project do
    [
      app: :epmesh,
      version: to_string(@app[:vsn]),
      description: to_string(@app[:description]),
      language: :erlang
    ]
  end

  def application, do: Keyword.take(@app, [:mod, :registered, :env])
end
