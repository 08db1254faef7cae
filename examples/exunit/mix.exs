defmodule Partition.MixProject do
  use Mix.Project

  def project, do: [app: :partition, version: "1.0.0"]

  def application, do: [extra_applications: [:logger, epmesh: :optional]]
end
