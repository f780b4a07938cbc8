# Without the admission policy, two kustomizations of one namespace add the agent, despite name prefixes and common labels.
# Needs: programs
# shellcheck disable=SC2154 # The caller sets $namespace.

# Makes a base of the manifest on standard input.
base() { # NAME MODE
    mkdir "$1"
    cat >"$1/manifest.yaml"
    cat >"$1/kustomization.yaml" <<END
resources: [manifest.yaml]
nameSuffix: -$1
labels: [{pairs: {team: $1}, includeSelectors: true}]
components: [../packaging/kubernetes-encryption]
END
    sed -i -E "s|^metadata: \{name: (\w+)\}|metadata: {name: \1, labels: {dunlin/encryption: $2}}|" "$1/manifest.yaml"
}

is_agent_left_out() {
    ! is_agent_added "$namespace"
}

install_chart --set admission.enabled=false
await "the policy to be gone" is_agent_left_out
kubectl create configmap options --from-literal=options=-Dprofile=map >/dev/null
{
    service web web
    MODE=none VARIABLES='{name: DUNLIN_PROBE, value: 8080/health}, {name: MY_JDK_JAVA_OPTIONS, value: -Dprofile=unrelated},
        {name: JDK_JAVA_OPTIONS, valueFrom: {configMapKeyRef: {name: options, key: options}}}' \
        server web 1 'resources: {limits: {cpu: "1", memory: 384Mi}}'
} | base a strict
{
    MODE=none client http://web-a:8080/
    MODE=none workload DaemonSet '' logger 0 'exec run Server' | sed '/replicas:/d'
    printf '%s\n' --- 'apiVersion: batch/v1' 'kind: CronJob' 'metadata: {name: report}' 'spec:' '  schedule: "@yearly"' \
        '  jobTemplate:' '    spec:' '      template:'
    MODE=none SPEC='restartPolicy: Never' pod_template report 'exec run Client --once http://web-a:8080/' | indent 8
} | base b permissive
mkdir both
echo '{resources: [../a, ../b], components: [../packaging/kubernetes-encryption]}' >both/kustomization.yaml
kubectl apply --server-side -k both >/dev/null

await_rollout
await_balanced
start_counting_calls
kubectl create job report --from=cronjob/report-b >/dev/null
await "the job's call" has_logged report '^ok '
require_equal "the pods without the agent" "$(kubectl get pods --selector '!dunlin/peer' --output name)" ""
require_equal "the service's own option" "$(fetch web http://127.0.0.1:8080/profile)" map
require_equal "the service's QoS class" "$(field web qosClass)" Guaranteed
require_no_failed_call "two kustomizations"
