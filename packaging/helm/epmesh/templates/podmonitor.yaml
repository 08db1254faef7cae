{{- if and (include "epmesh.enabled" .) .Values.podMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "epmesh.name" . | quote }}
  labels: {{- merge (include "epmesh.labels" . | fromYaml) .Values.podMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{ include "epmesh.labels" . }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ quote .Values.podMonitor.interval }}
      relabelings:
        # The alerts expect this job.
        - {targetLabel: job, replacement: epmesh}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_node_name]}
{{- end }}
