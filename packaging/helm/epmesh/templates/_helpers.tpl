{{/* Empty if the chart is switched off. It is on if the value is missing. */}}
{{- define "epmesh.enabled" -}}
{{ if ne (toString .Values.enabled) "false" }}true{{ end }}
{{- end }}

{{/*
The name of all objects, which is also the label of the pods. In a subchart the release's name
belongs to the application. Changing this rule replaces all peers of an installed release at once.
*/}}
{{- define "epmesh.name" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride }}
{{- else if and (contains "/charts/" .Template.BasePath) (ne .Release.Name .Chart.Name) }}
{{- print .Release.Name "-" .Chart.Name | lower | replace "_" "-" | trunc 63 | trimSuffix "-" }}
{{- else }}
{{- .Release.Name }}
{{- end }}
{{- end }}

{{- define "epmesh.labels" -}}
{app.kubernetes.io/name: {{ include "epmesh.name" . | quote }}}
{{- end }}

{{- define "epmesh.image" -}}
{{ printf "%s:%s" .Values.image.repository (include "epmesh.text" (.Values.image.tag | default .Chart.AppVersion)) | quote }}
{{- end }}

{{/* A value as a peer reads it. Helm has numbers as floats, which it would print as 1e+06. */}}
{{- define "epmesh.text" -}}
{{ kindIs "float64" . | ternary (toJson .) (join "," .) }}
{{- end }}

{{/* The peer's keys, as YAML. */}}
{{- define "epmesh.config" -}}
{{- $config := dict
  "epmd-port" "4369"
  "gossip-port" "4370"
  "gossip-address" "$(POD_IP)"
  "key-file" (print "/etc/epmesh/" .Values.key.file)
  "join" (print "dns:" (include "epmesh.name" .))
  "data-dir" "/var/lib/epmesh" }}
{{- range $key, $value := .Values.config }}
{{- /* YAML reads a bare off as false. */}}
{{- $isOff := and (has $key (list "http" "metrics" "relay" "dns")) (eq (toString $value) "false") }}
{{- $_ := set $config $key ($isOff | ternary "off" (include "epmesh.text" $value)) }}
{{- end }}
{{- if not (regexMatch ":[1-9][0-9]*$" (get $config "metrics")) }}
{{- fail (printf "config.metrics: %q (expected: ADDRESS:PORT, which the probes use)" (get $config "metrics")) }}
{{- end }}
{{- toYaml $config }}
{{- end }}
