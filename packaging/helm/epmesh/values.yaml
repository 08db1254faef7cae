# false installs nothing. It has no default, which would override the tags of a parent chart.
#enabled: true

# The name of all objects. Empty: RELEASE, or RELEASE-epmesh in a subchart.
# Changing it replaces all peers at once. They keep their data.
fullnameOverride: ""

image:
  # Where you pushed the peer's image.
  repository: registry.example.org/epmesh
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The secret with the mesh's key, and the key's file in it. All its files appear in /etc/epmesh.
key:
  secretName: epmesh-key
  file: mesh.pem

# Any keys of docs/reference/configuration.md. They override those that the chart sets: gossip-address,
# key-file, join and data-dir. $(POD_IP) stands for the machine's address.
config:
  # Add the network of the pods, such as 10.244.0.0/16, to let nodes with the client register.
  register-allow: local
  # The probes need it. The brackets suit both IPv4 and IPv6.
  metrics: "[$(POD_IP)]:4374"
  log-format: json

# The peer's data on the machine. It keeps mappings and registrations when the pod is replaced.
hostPath: /var/lib/epmesh

# Resident: about 100 MiB at rest; at most a heap of 256 MiB, and the rest of the process.
# No CPU limit: a throttled peer looks dead to the others.
resources:
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 384Mi}

# Without its peer, the nodes of a machine cannot be found.
priorityClassName: system-node-critical
# Adds a ResourceQuota that admits this class in the namespace: true, false, or auto (on GKE).
# Set false if you are not allowed to create quotas.
priorityQuota: auto
tolerations: []
nodeSelector: {}
podAnnotations: {}

# Both need the Prometheus Operator. The labels are those by which your Prometheus selects them.
podMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
