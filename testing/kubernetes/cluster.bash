# Kubernetes with the nodes h1 and h2. The control plane and CoreDNS run on h1, and h3 is a host outside the cluster.
# shellcheck disable=SC2154 # The caller sets $home and $work.

readonly NODES=(1 2)
# Both ranges are within 10.0.0.0/16, as in many clouds. Node N has the pods 10.0.10N.0/24.
readonly SERVICE_RANGE=10.0.0.0/20 POD_RANGE=10.0.96.0/20 CLUSTER_DNS=10.0.0.10 API_SERVICE=10.0.0.1
readonly CONTROLLER_FLAGS=(--kubeconfig=kubeconfig --leader-elect=false --secure-port=0)

# Both clients use the kubeconfig in the current directory, which names the default namespace.
kubectl() {
    on 1 env -i PATH="$PATH" HOME="$work" KUBECONFIG="$PWD/kubeconfig" kubectl "$@"
}

helm() {
    on 1 env -i PATH="$PATH" HOME="$work" KUBECONFIG="$PWD/kubeconfig" helm "$@"
}

load_image() { # FILE
    local n
    for n in "${NODES[@]}"; do
        on "$n" ctr --namespace k8s.io images import "$1" >/dev/null
    done
}

# Prints the image whose process holds a pod's namespaces.
pause_image() (
    staged=$work/pause root=$work/pause/image
    . "$home/packaging/oci.bash"
    add_native /bin/sleep
    write_image localhost/pause:1 '{"Entrypoint": ["/bin/sleep", "infinity"]}'
)

write_credentials() {
    local token
    token=$(openssl rand -hex 16)
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes \
        -addext subjectAltName=IP:192.168.39.1,IP:$API_SERVICE,DNS:kubernetes.default.svc \
        -keyout "$work/api.key" -out "$work/api.crt" 2>"$work/openssl.log"
    echo "$token,admin,admin,system:masters" >"$work/tokens"
    install -m 600 /dev/stdin "$work/kubeconfig" <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://192.168.39.1:6443", certificate-authority: $work/api.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin, namespace: default}}]
current-context: test
END
}

start_api_server() {
    start_on 1 apiserver kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=192.168.39.1 \
        --token-auth-file=tokens --tls-cert-file=api.crt --tls-private-key-file=api.key \
        --service-account-issuer=kubernetes --service-account-{key,signing-key}-file=api.key \
        --service-cluster-ip-range=$SERVICE_RANGE --kubelet-preferred-address-types=InternalIP \
        --authorization-mode=RBAC --feature-gates=MutatingAdmissionPolicy=true \
        --runtime-config=admissionregistration.k8s.io/v1beta1=true
    await "the API server" kubectl get --raw /readyz
}

# Stops the API server as a crash would. After SIGTERM, it would serve its watches for another minute.
interrupt_api_server() ( # SECONDS
    cd "$work" || exit
    on 1 kill -KILL "$(<apiserver.pid1)"
    sleep "$1"
    start_api_server
)

start_controllers() {
    # After an outage of the API server, the nodes must not count as lost.
    start_on 1 controllers kube-controller-manager "${CONTROLLER_FLAGS[@]}" --root-ca-file=api.crt --node-monitor-grace-period=10m \
        --flex-volume-plugin-dir=/var/lib/volume-plugins
}

restart_controllers() (
    cd "$work" || exit
    stop_on 1 controllers
    start_controllers
)

start_control_plane() {
    start_on 1 etcd etcd --data-dir=/run/etcd
    start_api_server
    start_controllers
    start_on 1 scheduler kube-scheduler "${CONTROLLER_FLAGS[@]}"
}

start_dns() {
    cat >"$work/Corefile" <<END
cluster.local in-addr.arpa {
    kubernetes {
        kubeconfig $work/kubeconfig test
        ttl 30
    }
    loadbalance
}
. {
    template ANY ANY {
        rcode NXDOMAIN
    }
}
END
    start_on 1 coredns coredns -conf Corefile
    kubectl create --namespace kube-system -f - >/dev/null <<END
apiVersion: v1
kind: Service
metadata: {name: kube-dns}
spec: {clusterIP: $CLUSTER_DNS, ports: [{port: 53, protocol: UDP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: kube-dns, labels: {kubernetes.io/service-name: kube-dns}}
addressType: IPv4
ports: [{name: "", port: 53, protocol: UDP}]
endpoints: [{addresses: [192.168.39.1]}]
END
}

create_pod_network() { # NODE
    local n=$1 other
    on "$n" sysctl -qw net.ipv4.ip_forward=1
    on "$n" ip route add $SERVICE_RANGE dev eth0
    for other in "${NODES[@]}"; do
        [ "$other" = "$n" ] || on "$n" ip route add "10.0.10$other.0/24" via "192.168.39.$other"
    done
    mkdir "$work/h$n/cni"
    cat >"$work/h$n/cni/pods.conflist" <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [
    {"type": "bridge", "isDefaultGateway": true, "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.0.10$n.0/24"}}
]}
END
}

start_containerd() { # NODE
    cat >"$work/h$1/containerd.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$work/h$1/cni"}
END
    start_on "$1" "containerd$1" containerd --config "h$1/containerd.toml"
    await "containerd on h$1" on "$1" ctr version
}

start_kubelet() { # NODE
    cat >"$work/h$1/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$CLUSTER_DNS]
clusterDomain: cluster.local
cgroupRoot: /$CGROUP-$1
protectKernelDefaults: true
oomScoreAdj: 0
failSwapOn: false
makeIPTablesUtilChains: false
volumePluginDir: /var/lib/volume-plugins
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
syncFrequency: 10s # Pods see a changed Secret sooner than by default, but still at different times.
END
    start_on "$1" "kubelet$1" kubelet --kubeconfig=kubeconfig --config="h$1/kubelet.yaml" --node-ip="192.168.39.$1"
    start_on "$1" "proxy$1" kube-proxy --kubeconfig=kubeconfig --proxy-mode=nftables --cluster-cidr=$POD_RANGE \
        --conntrack-max-per-core=0 --oom-score-adj=0
}

# The kubelet deletes a pod's logs with the pod, so each gets a second link: $work/pods/NAMESPACE_POD_UID.CONTAINER.RESTARTS.log.
keep_pod_logs() {
    mkdir "$work/pods"
    start_on 1 log-keeper bash -c 'shopt -s nullglob
        while sleep 0.5; do
            for log in h?/log/pods/*/*/*.log; do
                name=${log#*/pods/}
                [ -e "pods/${name//\//.}" ] || ln "$log" "pods/${name//\//.}"
            done
        done'
}

start_cluster() {
    local n
    cd "$work" || exit
    create_hosts "${NODES[@]}" 3
    for n in "${NODES[@]}"; do
        confine "$n"
        create_pod_network "$n"
        start_containerd "$n"
    done
    pause_image >"$work/pause.tar"
    load_image "$work/pause.tar"
    write_credentials
    start_control_plane
    start_dns
    keep_pod_logs
    for n in "${NODES[@]}"; do
        start_kubelet "$n"
    done
    for n in "${NODES[@]}"; do
        await "kube-proxy on h$n" on "$n" sh -c 'nft list table ip kube-proxy | grep kube-dns'
        await "the kubelet on h$n" kubectl wait --for=condition=Ready "node/h$n"
    done
}
