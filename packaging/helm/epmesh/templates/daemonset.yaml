{{- if include "epmesh.enabled" . -}}
{{- $config := include "epmesh.config" . | fromYaml -}}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "epmesh.name" . | quote }}
  labels: {{ include "epmesh.labels" . }}
spec:
  selector:
    matchLabels: {{ include "epmesh.labels" . }}
  # A peer is ready before it has met the others. This gives it time, before the next one goes.
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels: {{ include "epmesh.labels" . }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- range $name, $value := pick .Values "priorityClassName" "tolerations" "nodeSelector" "imagePullSecrets" }}
      {{- if $value }}
      {{- dict $name $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        runAsUser: 4369
        runAsGroup: 4369
        # Lets the peer read its key.
        fsGroup: 4369
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # A new directory on the host belongs to root.
        - name: own-data
          image: {{ include "epmesh.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [chown, "4369:4369", /var/lib/epmesh]
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [CHOWN]}
          resources:
            requests: {cpu: 10m, memory: 16Mi}
            limits: {memory: 16Mi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/epmesh}
      containers:
        - name: epmesh
          image: {{ include "epmesh.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [start]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            {{- range $key, $value := $config }}
            - {name: EPMESH_{{ $key | upper | replace "-" "_" }}, value: {{ quote $value }}}
            {{- end }}
          ports:
            - {name: epmd, containerPort: {{ get $config "epmd-port" | int }}}
            - {name: gossip, containerPort: {{ get $config "gossip-port" | int }}}
            - {name: metrics, containerPort: {{ regexFind "[0-9]+$" $config.metrics }}}
          startupProbe:
            httpGet: {port: metrics, path: /readyz}
            periodSeconds: 1
            failureThreshold: 120
            timeoutSeconds: 2
          readinessProbe:
            httpGet: {port: metrics, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 2
          livenessProbe:
            httpGet: {port: metrics, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: {{ get $config "data-dir" | quote }}}
            - {name: key, mountPath: /etc/epmesh, readOnly: true}
      volumes:
        # On the host, so that the nodes stay registered when the pod is replaced.
        - name: data
          hostPath: {path: {{ quote .Values.hostPath }}, type: DirectoryOrCreate}
        - name: key
          secret: {secretName: {{ quote .Values.key.secretName }}, defaultMode: 0440}
{{- end }}
