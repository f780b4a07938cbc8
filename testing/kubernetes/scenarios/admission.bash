# The API server adds the agent to a pod, leaves the pod alone, or refuses it, as its label and its spec demand.
# shellcheck disable=SC2154 # The caller sets $here and $namespace.
readonly AGENT_OPTION=-javaagent:/dunlin/dunlin-agent.jar=kubernetes

# Submits a minimal pod, after a jq filter has changed it, and leaves the result in pod.json. "main" is its container.
admit() { # MODE [FILTER]
    jq -n --arg mode "$1" 'def main: .spec.containers[0];
        {apiVersion: "v1", kind: "Pod", metadata: {name: "any"}, spec: {containers: [{name: "main", image: "any"}]}}
        | if $mode == "" then . else .metadata.labels["dunlin/encryption"] = $mode end | '"${2:-.}" >submitted.json
    kubectl create --dry-run=server --output json -f submitted.json >pod.json 2>warnings || { cat warnings >&2 && return 1; }
}

require_pod() { # FILTER EXPECTED
    require_equal "$1" "$(jq -cr 'def main: .spec.containers[0];
        def applications: .spec.initContainers[1:] + .spec.containers | .[];
        def variable($name): [.env[]? | select(.name == $name)] | last | .value // .valueFrom.fieldRef.fieldPath;
        def peer: .metadata.labels["dunlin/peer"]; '"[$1] | map(tostring) | join(\" \")" pod.json)" "$2"
}

require_unchanged() {
    local changes='[.metadata.labels, (.spec | [.initContainers[]?, .containers[] | .name, [.env[]?.name]])]'
    require_equal "the pod" "$(jq -cS "$changes" pod.json)" "$(jq -cS "$changes" submitted.json)"
}

label_namespace() { # MODE
    kubectl label --overwrite namespace "$namespace" "dunlin/encryption=$1" >/dev/null
    sleep 0.5 # The API server reads namespaces from a cache.
}

install_chart
await_admission
kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce- >/dev/null
await "the validating policy" require_refusal dunlin/encryption admit unknown

say "labels"
admit ''
require_unchanged
admit permissive
require_pod 'peer, (main | variable("JDK_JAVA_OPTIONS", "DUNLIN_PROBE", "_JAVA_OPTIONS"))' "permissive $AGENT_OPTION=permissive null null"
require_refusal 'of the pod is "true": expected permissive, strict or off' admit true
label_namespace strict
admit ''
require_pod peer strict
admit permissive
require_pod peer permissive
admit off
require_unchanged
label_namespace permissive
admit ''
require_pod peer permissive
admit strict
require_pod peer strict
label_namespace stirct
require_refusal 'of the namespace is "stirct"' admit ''
admit permissive
label_namespace off
admit ''
require_unchanged

say "consent to the token"
kubectl create serviceaccount tokenless >/dev/null
kubectl patch serviceaccount tokenless --patch '{"automountServiceAccountToken": false}' >/dev/null
for decline in '.spec.automountServiceAccountToken = false' '.spec.serviceAccountName = "tokenless"'; do
    label_namespace permissive
    admit '' "$decline"
    require_unchanged
    require_pod '(.metadata.annotations["dunlin/skipped"] | contains("automountServiceAccountToken")), .spec.volumes' 'true null'
    label_namespace strict
    require_refusal 'cannot make this pod strict.*dunlin/mount-token=true$' admit '' "$decline"
    admit '' "$decline"' | .metadata.annotations["dunlin/mount-token"] = "true"'
    require_pod peer strict
    admit permissive "$decline"
    require_pod peer permissive
done
admit '' '.spec.serviceAccountName = "tokenless" | .spec.automountServiceAccountToken = true'
require_pod peer strict
label_namespace off

say "containers and volumes"
admit permissive '.spec.automountServiceAccountToken = false
    | .metadata.annotations["cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"] = "tmp"
    | .spec.volumes = [{name: "tmp", emptyDir: {}}] | main.volumeMounts = [{name: "tmp", mountPath: "/dunlin-data"}]
    | .spec.containers += [{name: "second", image: "any"}]
    | .spec.initContainers = [{name: "init", image: "any"}, {name: "sidecar", image: "any", restartPolicy: "Always"}]'
require_pod '.spec.initContainers[].name, .spec.volumes[].name, .metadata.annotations[]' 'dunlin-agent init sidecar tmp dunlin dunlin-pod tmp,dunlin'
require_pod '[applications | [variable("DUNLIN_POD_IP", "DUNLIN_NODE_IP", "JDK_JAVA_OPTIONS"), (.volumeMounts[-2:][] | .mountPath, .readOnly), .ports]] | unique[][]' \
    "status.podIP status.hostIP $AGENT_OPTION=permissive /dunlin null /etc/dunlin-pod true null"
require_pod 'main.volumeMounts[0].name, (.spec.volumes[-1].projected | .defaultMode, (.. | .path? // empty))' \
    'tmp 292 cluster.key namespaces ca.crt token name namespace uid labels'
admit permissive '.spec.securityContext.runAsUser = 0'
require_pod '.spec.initContainers[0].securityContext.runAsUser' 65534
admit permissive '.spec.securityContext.runAsUser = 1000'
require_pod '.spec.initContainers[0].securityContext.runAsUser' null
require_pod '.spec.initContainers[0].securityContext.seccompProfile' null
admit permissive 'main.securityContext.seccompProfile.type = "RuntimeDefault"'
require_pod '.spec.initContainers[0].securityContext.seccompProfile.type' RuntimeDefault
admit permissive '.spec.containers = [range(40) | {name: "c\(.)", image: "any", envFrom: [{secretRef: {name: "any"}}],
    env: [range(100) | {name: "V\(.)", value: "any"}]}]'
require_pod peer permissive

say "options"
admit permissive 'main.env = [{name: "JDK_JAVA_OPTIONS", value: "-Xmx1g"}]'
require_pod 'main.env[] | select(.name == "JDK_JAVA_OPTIONS").value' "$AGENT_OPTION=permissive -Xmx1g"
admit strict '.metadata.annotations["dunlin/options-variable"] = "JAVA_TOOL_OPTIONS"'
require_pod 'main | variable("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")' "$AGENT_OPTION=strict null null"
admit strict 'main.env = [{name: "_JAVA_OPTIONS", value: "-Xmx1g"}]'
require_pod 'main | variable("_JAVA_OPTIONS")' "-Ddunlin.strict=needs-Java-25 --add-modules=java.instrument $AGENT_OPTION=strict -Xmx1g"

say "probes"
admit strict 'main += {ports: [{name: "http", containerPort: 8080}], startupProbe: {tcpSocket: {port: 1}},
        livenessProbe: {httpGet: {port: "http", path: "actuator/health?a=$(B) c"}}, readinessProbe: {httpGet: {port: "unknown"}},
        lifecycle: {postStart: {httpGet: {port: 81}}, preStop: {httpGet: {port: 82, path: "/stop"}}}}
    | .spec.initContainers = [{name: "sidecar", image: "any", restartPolicy: "Always", ports: [{name: "http", containerPort: 9090}],
        startupProbe: {httpGet: {port: "http", path: "/up"}}, livenessProbe: {exec: {command: ["true"]}}}]'
require_pod '[applications | variable("DUNLIN_PROBE")] | unique[]' '9090/up 8080/actuator/health?a=$$(B)%20c 81/ 82/stop'
require_pod 'main.livenessProbe.httpGet | .port, .path' 'http actuator/health?a=$(B) c'
for handler in 'livenessProbe = {grpc: {port: 9555}}' 'readinessProbe = {httpGet: {port: 8443, scheme: "HTTPS"}}' \
    'lifecycle.preStop = {httpGet: {port: 8443, scheme: "HTTPS"}}'; do
    admit permissive "main.$handler"
    require_pod peer permissive
    require_refusal 'container main has an HTTPS or gRPC probe.*DUNLIN_HOST_PORT' admit strict "main.$handler"
    admit strict "main.$handler"' | main.env = [{name: "DUNLIN_HOST_PORT", value: "8443"}]'
    require_pod peer strict
done

say "pods that cannot have the agent"
mount_at() { # PATH
    echo ".spec.volumes = [{name: \"own\", emptyDir: {}}] | main.volumeMounts = [{name: \"own\", mountPath: \"$1\"}]"
}
while IFS=@ read -r reason change; do
    admit permissive "$change" </dev/null
    require_unchanged
    require_refusal "cannot make this pod strict, because .*$reason" admit strict "$change" </dev/null
done <<END
hostNetwork@.spec.hostNetwork = true
Windows@.spec.os.name = "windows"
Windows@.spec.nodeSelector["kubernetes.io/os"] = "windows"
volume named@.spec.volumes = [{name: "dunlin", emptyDir: {}}]
volume named@.spec.volumes = [{name: "dunlin-pod", emptyDir: {}}]
container named@main.name = "dunlin-agent"
mounts@$(mount_at /dunlin/)
mounts@$(mount_at /etc/dunlin-pod/token)
mounts@$(mount_at /etc)
options-variable@.metadata.annotations["dunlin/options-variable"] = "A=B"
ambient mesh@.metadata.labels["istio.io/dataplane-mode"] = "ambient"
does not start@main.args = ["java", "-XX:+AutoCreateSharedArchive"]
does not start@main.env = [{name: "JAVA_OPTS", value: "-Xmx1g -XX:AOTMode=on"}]
already has the label@.metadata.labels["dunlin/member"] = "true"
END
kubectl label namespace "$namespace" istio.io/dataplane-mode=ambient >/dev/null
await "the namespace's label" require_refusal 'ambient mesh' admit strict
admit permissive '.metadata.labels["istio.io/dataplane-mode"] = "none"'
require_pod peer permissive
kubectl label namespace "$namespace" istio.io/dataplane-mode- >/dev/null
await "the label's removal" admit strict

say "pods that have the agent"
admit_copy() { # FILE MODE
    admit "$2" "$(<"$1") as \$old | .spec = \$old.spec | .metadata.labels = \$old.metadata.labels + .metadata.labels"
}
for mode in permissive strict; do
    admit $mode
    cp pod.json $mode.json
    admit_copy $mode.json $mode
    require_unchanged
done
require_refusal 'no strict agent' admit_copy permissive.json strict
kubectl create --dry-run=client --output json -f "$here/private-pod.yaml" >private.json
for mode in permissive strict; do
    admit_copy private.json $mode
    require_unchanged
done

say "resources"
admit permissive
require_pod .status.qosClass BestEffort
has_small_request() {
    admit permissive 'main.resources.requests = {cpu: "2"}' && grep -q '"cpu": "10m"' pod.json
}
install_chart --set admission.resources.requests.cpu=10m
await "the init container's own request" has_small_request
install_chart --reset-values
await "the first container's request" eval '! has_small_request'
apply <<END
{apiVersion: v1, kind: LimitRange, metadata: {name: range}, spec: {limits: [{type: Container, min: {cpu: 200m, memory: 256Mi}}]}}
---
{apiVersion: v1, kind: ResourceQuota, metadata: {name: quota}, spec: {hard: {limits.cpu: 200m, limits.memory: 256Mi}}}
END
await "a pod that fills the quota" admit permissive 'main.resources.limits = {cpu: "200m", memory: "256Mi"}'
require_pod 'peer, .status.qosClass' 'permissive Guaranteed'
ignore_capture
