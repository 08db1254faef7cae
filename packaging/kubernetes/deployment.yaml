# An unmodified Erlang image in ordinary pods. An init container brings the client, with which the
# nodes register with the peer of their machine, and connect to each other. The peers'
# register-allow must name the network of the pods.
# Put your application in place of the example container; docs/kubernetes.md has the steps.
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
      terminationGracePeriodSeconds: 45 # with a relay, a stopping node waits up to 30 s for a peer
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
      volumes:
        - {name: epmesh-client, emptyDir: {}}
      initContainers:
        - name: epmesh-client
          image: registry.example.org/epmesh:0.11.0
          command: [epmesh-offer-client]
          volumeMounts:
            - {name: epmesh-client, mountPath: /epmesh}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      containers:
        - name: app
          image: registry.example.org/erlang:27
          command:
            - sh
            - -c
            - |
              case $POD_IP in *:*) proto=inet6_tcp ;; *) proto=inet_tcp ;; esac
              exec erl -noinput -proto_dist $proto -name "app@$POD_IP" -setcookie "$COOKIE"
          volumeMounts:
            - {name: epmesh-client, mountPath: /epmesh, readOnly: true}
          env:
            - {name: ERL_AFLAGS, value: -args_file /epmesh/vm.args}
            - {name: RELEASE_MODE, value: interactive} # for mix
            - {name: CODE_LOADING_MODE, value: interactive} # for rebar3
            - {name: EPMESH_AUTO_CONNECT, value: "app@*"}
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
