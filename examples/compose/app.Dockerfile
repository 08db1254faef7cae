# The release in erlang-client/examples/mesh_release. Each node is named after its container.
FROM erlang:27

COPY apps /src/apps
COPY examples/mesh_release /src/examples/mesh_release
RUN cd /src/examples/mesh_release && rm -rf _build && rebar3 release --output-dir /opt

# The container has no epmd, so "mesh_example rpc" needs a fixed port to find the node.
ENV ERL_DIST_PORT=9100 HOME=/tmp RELX_OUT_FILE_PATH=/tmp PATH=/opt/mesh_example/bin:$PATH
USER nobody
CMD ["mesh_example", "foreground"]
