# No call fails in 10 rolling restarts and a node drain, without a preStop hook. The control only counts its failures.
# Needs: programs control alone
service web web | apply
SPEC='topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule,
    nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: web}}, matchLabelKeys: [pod-template-hash]}]' server web 2 | apply
await_rollout
SPEC='nodeSelector: {kubernetes.io/hostname: h1}' client http://web:8080/ | apply
await_balanced
start_counting_calls

for _ in $(seq "${ROUNDS:-10}"); do
    restart_web
done
once drain_node
await_rollout
await_balanced
occasion="${ROUNDS:-10} rolling restarts and a drain"
if has_dunlin; then require_no_failed_call "$occasion"; else report_calls "$occasion"; fi
