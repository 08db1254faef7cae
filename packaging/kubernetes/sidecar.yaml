# An Erlang application whose pods have their own network, each with a peer next to the node. Put
# your application in place of the example container `app`. The peer is an init container that keeps
# running (Kubernetes 1.29 or newer): it answers before the node starts, and ends after it.
# docs/kubernetes.md has the steps, and what to change.
apiVersion: v1
kind: Service
metadata:
  name: app
  labels: {app.kubernetes.io/name: app}
spec:
  # Headless, so that each pod has a name such as app-0.app. It has one before it is ready, since
  # nodes and peers must find each other first.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: app}
  ports:
    - {name: epmd, port: 4369, targetPort: epmd}
    - {name: gossip, port: 4370, targetPort: gossip}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
  labels: {app.kubernetes.io/name: app}
spec:
  serviceName: app
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: app}
  template:
    metadata:
      labels: {app.kubernetes.io/name: app}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        # Lets the peer read its key.
        fsGroup: 4369
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: epmesh
          image: registry.example.org/epmesh:0.11.0
          restartPolicy: Always
          args: [start]
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: EPMESH_METRICS, value: "[$(POD_IP)]:4374"}
            - {name: EPMESH_KEY_FILE, value: /etc/epmesh/mesh.pem}
            - {name: EPMESH_JOIN, value: "dns:app"}
            - {name: EPMESH_DATA_DIR, value: /var/lib/epmesh}
            - {name: EPMESH_LOG_FORMAT, value: json}
            # The pod's address ends with it, so its names must go at once too. A preStop hook would
            # be too early: it runs while the application is still stopping.
            - {name: EPMESH_LEAVE_ON_STOP, value: "true"}
          ports:
            - {name: epmd, containerPort: 4369}
            - {name: gossip, containerPort: 4370}
            - {name: metrics, containerPort: 4374}
          startupProbe:
            httpGet: {port: metrics, path: /readyz}
            periodSeconds: 1
            failureThreshold: 120
            timeoutSeconds: 2
          # No readiness probe: a slow peer would take the application out of its services.
          livenessProbe:
            httpGet: {port: metrics, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # Resident: about 100 MiB at rest; at most a heap of 256 MiB, and the rest of the process.
          # No CPU limit: a throttled peer looks dead to the others.
          resources:
            requests: {cpu: 50m, memory: 128Mi}
            limits: {memory: 384Mi}
          securityContext:
            runAsUser: 4369
            runAsGroup: 4369
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/epmesh}
            - {name: key, mountPath: /etc/epmesh, readOnly: true}
      containers:
        - name: app
          image: registry.example.org/erlang:27
          command: [erl, -noinput, -start_epmd, "false"]
          args: [-name, "app@$(POD).app.$(NAMESPACE).svc.cluster.local", -setcookie, "$(COOKIE)"]
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: COOKIE
              valueFrom:
                secretKeyRef: {name: app-cookie, key: cookie}
          securityContext:
            runAsUser: 1000
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
      volumes:
        # Survives the container, not the pod: a new pod is another host.
        - name: data
          emptyDir: {sizeLimit: 256Mi}
        - name: key
          secret: {secretName: epmesh-key, defaultMode: 0440}
