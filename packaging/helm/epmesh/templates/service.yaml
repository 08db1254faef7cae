{{- if include "epmesh.enabled" . -}}
{{- $config := include "epmesh.config" . | fromYaml -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "epmesh.name" . | quote }}
  labels: {{ include "epmesh.labels" . }}
spec:
  # Headless: its name resolves to all hosts that have a peer, including those that are not ready
  # yet, so that the peers of a new mesh find each other.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "epmesh.labels" . }}
  ports:
    - {name: gossip, port: {{ get $config "gossip-port" | int }}, targetPort: gossip}
{{- end }}
