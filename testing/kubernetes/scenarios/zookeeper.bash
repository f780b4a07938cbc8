# A StatefulSet of three strict ZooKeeper servers loses no acknowledged record in a rolling restart.
# Needs: alone
# shellcheck disable=SC2154 # The caller sets $home, $here and $namespace.
install_chart
kubectl label namespace "$namespace" dunlin/encryption=strict >/dev/null
await_admission

# Sends a command to the writer, which is com.example.clusters.Client, and prints its answer.
ask_writer() { # COMMAND [ARGUMENT]
    local answers
    answers=$(count writer "^$1: ")
    kubectl attach --stdin --quiet deployment/writer <<<"$*" >/dev/null
    await "the answer to '$*'" has_logged writer "^$1: " $((answers + 1))
    logs writer | sed -n "s/^$1: //p" | tail -n 1
}

create_volume() { # NUMBER NODE
    on "$2" rm -rf "/var/lib/zookeeper-$1"
    on "$2" install -d -o 1000 "/var/lib/zookeeper-$1"
    kubectl apply -f - >/dev/null <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: zookeeper-$1}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /var/lib/zookeeper-$1}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [h$2]}]}]}}
END
}

examples/kubernetes/build-image clusters.tar "$home/testing/interop/programs/clusters" \
    -DincludeGroupIds=org.apache.zookeeper,org.slf4j,io.dropwizard,io.netty,org.xerial,commons-io
load_image clusters.tar
kubectl delete persistentvolumes --all >/dev/null
create_volume 0 1
create_volume 1 2
create_volume 2 2
kubectl create configmap writer --from-literal=payload="$PAYLOAD" >/dev/null
kubectl apply -f "$here/zookeeper" >/dev/null
await_rollout
ask_writer complete >/dev/null
written=$(ask_writer write)
say "before the restart: $written"

kubectl rollout restart statefulset zk >/dev/null
await_rollout
ask_writer complete >/dev/null
written=$(ask_writer write)
say "after the restart: $written, and $(count writer 'was not acknowledged') not"
for server in zk-{0,1,2}.zk; do
    lost=$(ask_writer verify "$server")
    [ "$lost" = "lost []" ] || fail "$server has $lost"
done
