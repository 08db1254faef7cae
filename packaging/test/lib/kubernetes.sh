# shellcheck shell=bash
# A Kubernetes of real parts: a control plane with CoreDNS, and machines with a kubelet and a
# containerd each. Sourced by process 1 of new mount, network, PID, UTS and IPC namespaces, so all
# of it ends with that process, and nothing has a route out. Expects $work and $tools; bash.
#
# The control plane is 10.214.0.100. Machine mN is 10.214.0.N, and its pods are in 10.215.N.0/24.
# There is no kube-proxy: headless services need none, and it would change settings of the kernel.

: "${work:?}" "${tools:?}"
control=10.214.0.100
export KUBECONFIG=$work/kubeconfig

# daemon NAME COMMAND...
daemon() { "${@:2}" >"$work/logs/$1.log" 2>&1 </dev/null & }

# on MACHINE COMMAND...: runs it in the machine's network
on() { nsenter --net="/run/netns/$1" "${@:2}"; }

# Puts empty directories under $1 in place of those that Kubernetes writes to.
kubernetes_directories() {
    local directory
    mount -t tmpfs tmpfs /run
    for directory in /var/lib /var/log /opt; do
        mkdir -p "$1$directory"
        mount --bind "$1$directory" "$directory"
    done
}

# A kubelet insists on these settings, which have no namespace. It gets plain files that show them,
# and the real ones are read-only, so it cannot change the machine that runs the test.
kubernetes_protect_kernel() {
    local part setting file
    for part in kernel vm fs; do
        mount --bind -o ro "/proc/sys/$part" "/proc/sys/$part"
    done
    for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
        kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
        file=$(mktemp -p "$work")
        echo "${setting#*=}" >"$file"
        mount --bind "$file" "/proc/sys/${setting%=*}"
    done
}

# Prints the rules of a strict cluster: a namespace is restricted unless a label says otherwise, and
# the system's priority classes need a quota, as on GKE.
kubernetes_admission() {
    cat <<EOF
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: PodSecurity
    configuration:
      apiVersion: pod-security.admission.config.k8s.io/v1
      kind: PodSecurityConfiguration
      defaults: {enforce: restricted}
  - name: ResourceQuota
    configuration:
      apiVersion: apiserver.config.k8s.io/v1
      kind: ResourceQuotaConfiguration
      limitedResources:
        - resource: pods
          matchScopes: [{scopeName: PriorityClass, operator: In, values: [system-node-critical]}]
EOF
}

kubernetes_control_plane() {
    local token
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" >"$work/tokens"
    openssl genrsa -out "$work/accounts.pem" 2048
    cat >"$KUBECONFIG" <<EOF
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: admin}}]
users: [{name: admin, user: {token: "$token"}}]
clusters:
  - name: test
    cluster: {server: "https://$control:6443", certificate-authority: $work/tls/apiserver.crt}
EOF
    cat >"$work/Corefile" <<EOF
. {
    bind $control
    kubernetes cluster.local in-addr.arpa {
        kubeconfig $KUBECONFIG
    }
}
EOF
    kubernetes_admission >"$work/admission.yaml"
    daemon etcd etcd --data-dir /run/etcd
    daemon apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$work/tls" \
        --advertise-address "$control" --token-auth-file "$work/tokens" \
        --service-account-{key,signing-key}-file="$work/accounts.pem" \
        --service-account-issuer test --service-cluster-ip-range 10.216.0.0/24 \
        --admission-control-config-file "$work/admission.yaml" \
        --kubelet-preferred-address-types InternalIP
    eventually "the API server answers" kubectl get --raw /readyz
    local options=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
    daemon controllers kube-controller-manager "${options[@]}" --flex-volume-plugin-dir /opt/volumes
    daemon scheduler kube-scheduler "${options[@]}"
    daemon coredns coredns -conf "$work/Corefile"
}

# Writes the configuration of machine number $1 into its /run.
kubernetes_configure_machine() {
    mkdir /run/cni
    cat >/run/cni/pods.conf <<EOF
{"cniVersion": "0.4.0", "name": "pods", "type": "bridge", "isDefaultGateway": true,
 "ipam": {"type": "host-local", "subnet": "10.215.$1.0/24"}}
EOF
    cat >/run/containerd.toml <<EOF
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "registry.example.org/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "$tools/containerd/usr/lib/cni", conf_dir = "/run/cni"}
EOF
}

# Runs machine number $1, in its own network, mount and UTS namespaces.
kubernetes_run_machine() {
    hostname "m$1"
    kubernetes_directories "$work/m$1"
    echo $$ >"$work/m$1/pid"
    mount --make-rshared /
    kubernetes_configure_machine "$1"
    daemon "containerd-m$1" containerd --config /run/containerd.toml
    ctr --connect-timeout 1m --namespace k8s.io images import "$work/images.tar"
    exec kubelet --kubeconfig "$KUBECONFIG" --node-ip "10.214.0.$1" \
        --cluster-dns "$control" --cluster-domain cluster.local --sync-frequency 5s \
        --volume-plugin-dir /opt/volumes --protect-kernel-defaults --cgroups-per-qos=false \
        --enforce-node-allocatable= --fail-swap-on=false --oom-score-adj=0 --eviction-hard= \
        --image-gc-high-threshold=100
}

# Starts the machines m1 to m$1 with the images in $work/images.tar, and waits until they are ready.
kubernetes_up() {
    local n other
    kubernetes_protect_kernel
    echo "nameserver $control" >"$work/resolv.conf"
    mount --bind "$work/resolv.conf" /etc/resolv.conf
    echo "127.0.0.1 localhost" >"$work/hosts"
    mount --bind "$work/hosts" /etc/hosts
    kubernetes_directories "$work/control"
    ip link set lo up
    ip link add machines up type bridge
    ip address add "$control/24" dev machines
    kubernetes_control_plane
    for n in $(seq "$1"); do
        echo "10.214.0.$n m$n" >>"$work/hosts"
        ip netns add "m$n"
        ip link add "m$n" master machines up type veth peer name eth0 netns "m$n"
        ip route add "10.215.$n.0/24" via "10.214.0.$n"
        ip -n "m$n" address add "10.214.0.$n/24" dev eth0
        ip -n "m$n" link set lo up
        ip -n "m$n" link set eth0 up
        for other in $(seq "$1"); do
            ((other == n)) || ip -n "m$n" route add "10.215.$other.0/24" via "10.214.0.$other"
        done
        # shellcheck disable=SC2016 # the inner shell expands them
        daemon "kubelet-m$n" on "m$n" unshare --mount --uts \
            bash -ec '. "$0"; kubernetes_run_machine "$1"' "${BASH_SOURCE[0]}" "$n"
    done
    for n in $(seq "$1"); do
        eventually "machine m$n is ready" kubectl wait --for condition=Ready "node/m$n"
    done
}
