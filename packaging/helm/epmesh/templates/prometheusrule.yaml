{{- if and (include "epmesh.enabled" .) .Values.prometheusRule.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "epmesh.name" . | quote }}
  labels: {{- merge (include "epmesh.labels" . | fromYaml) .Values.prometheusRule.labels | toYaml | nindent 4 }}
spec: {{- .Files.Get "epmesh.rules.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
