# An Erlang application in ordinary pods. Its nodes have the client, register with the peer of their
# machine, and connect to each other. The peers' register-allow must name the network of the pods.
# Put your application in place of the example container; docs/containers.md has the steps.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
  labels: {app.kubernetes.io/name: app}
spec:
  replicas: 3
  selector:
    matchLabels: {app.kubernetes.io/name: app}
  template:
    metadata:
      labels: {app.kubernetes.io/name: app}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: app}
      containers:
        - name: app
          # Any image with Erlang, and the application epmesh on its code path.
          image: registry.example.org/app:1
          command: [erl, -noinput, -start_epmd, "false", -epmd_module, epmesh_epmd]
          args: [-name, "app@$(POD_IP)", -setcookie, "$(COOKIE)",
                 -epmesh, auto_connect, '"app@*"',
                 -eval, "{ok, _} = application:ensure_all_started(epmesh)"]
          env:
            - name: EPMESH_PEER
              valueFrom:
                fieldRef: {fieldPath: status.hostIP}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: COOKIE
              valueFrom:
                secretKeyRef: {name: app-cookie, key: cookie}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
