{{- /* Not everywhere, because the administrator of a namespace may not create quotas. */ -}}
{{- $isNeeded := and
  (contains "-gke" .Capabilities.KubeVersion.Version)
  (hasPrefix "system-" (toString .Values.priorityClassName))
  (ne .Release.Namespace "kube-system") }}
{{- $isWanted := kindIs "bool" .Values.priorityQuota | ternary .Values.priorityQuota $isNeeded }}
{{- if and (include "epmesh.enabled" .) .Values.priorityClassName $isWanted -}}
# Some clusters admit pods of this priority class only where a quota names it. It sets no limit.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: {{ include "epmesh.name" . | quote }}
  labels: {{ include "epmesh.labels" . }}
spec:
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [{{ quote .Values.priorityClassName }}]}
{{- end }}
