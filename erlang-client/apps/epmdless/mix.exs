# Lets mix compile this application without rebar3. The facts are in src/epmdless.app.src.
defmodule Epmdless.MixProject do
  use Mix.Project

  {:ok, [{:application, :epmdless, app}]} = :file.consult(Path.join(__DIR__, "src/epmdless.app.src"))
  @app app

  def project do
    [
      app: :epmdless,
      version: to_string(@app[:vsn]),
      description: to_string(@app[:description]),
      language: :erlang,
      deps: [{:epmesh, path: "../epmesh"}]
    ]
  end

  def application, do: Keyword.take(@app, [:mod, :registered, :env])
end
