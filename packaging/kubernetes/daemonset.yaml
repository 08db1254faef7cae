# Runs a peer on each machine of the cluster. docs/kubernetes.md has the steps, and what to change.
# Made from the chart by packaging/helm/manifest.
---
# Source: epmesh/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: "epmesh"
  labels: {app.kubernetes.io/name: "epmesh"}
spec:
  # Headless: its name resolves to all hosts that have a peer, including those that are not ready
  # yet, so that the peers of a new mesh find each other.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: "epmesh"}
  ports:
    - {name: gossip, port: 4370, targetPort: gossip}

---
# Source: epmesh/templates/daemonset.yaml
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: "epmesh"
  labels: {app.kubernetes.io/name: "epmesh"}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: "epmesh"}
  # A peer is ready before it has met the others. This gives it time, before the next one goes.
  minReadySeconds: 5
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels: {app.kubernetes.io/name: "epmesh"}
    spec:
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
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
          image: "registry.example.org/epmesh:0.11.0"
          imagePullPolicy: IfNotPresent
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
          image: "registry.example.org/epmesh:0.11.0"
          imagePullPolicy: IfNotPresent
          args: [start]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: EPMESH_DATA_DIR, value: "/var/lib/epmesh"}
            - {name: EPMESH_EPMD_PORT, value: "4369"}
            - {name: EPMESH_GOSSIP_ADDRESS, value: "$(POD_IP)"}
            - {name: EPMESH_GOSSIP_PORT, value: "4370"}
            - {name: EPMESH_JOIN, value: "dns:epmesh"}
            - {name: EPMESH_KEY_FILE, value: "/etc/epmesh/mesh.pem"}
            - {name: EPMESH_LOG_FORMAT, value: "json"}
            - {name: EPMESH_METRICS, value: "[$(POD_IP)]:4374"}
            - {name: EPMESH_REGISTER_ALLOW, value: "local"}
          ports:
            - {name: epmd, containerPort: 4369}
            - {name: gossip, containerPort: 4370}
            - {name: metrics, containerPort: 4374}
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
          resources:
            limits:
              memory: 384Mi
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: "/var/lib/epmesh"}
            - {name: key, mountPath: /etc/epmesh, readOnly: true}
      volumes:
        # On the host, so that the nodes stay registered when the pod is replaced.
        - name: data
          hostPath: {path: "/var/lib/epmesh", type: DirectoryOrCreate}
        - name: key
          secret: {secretName: "epmesh-key", defaultMode: 0440}
