apiVersion: v2
name: epmesh
description: A decentralized port registry for distributed Erlang, with one peer on each machine
type: application
version: 0.11.0
appVersion: 0.11.0
