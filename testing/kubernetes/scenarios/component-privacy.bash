# Clients that start first send no clear text, and a forbidden one is never served, even if the port is open for ingress.
# Needs: example
create_component_key
deploy_client client
deploy_client forbidden
for name in client forbidden; do
    await "$name to call a service that has no backend yet" has_logged $name UnknownHostException 20
done
deploy_web_with_ingress
await_rollout
await_balanced
restart_web
await "the rules to refuse calls" has_logged forbidden 'Connection refused' 100
! has_logged forbidden '^ok ' || fail "the forbidden client was served"
! has_logged web 'arrived on host-port' || fail "a member has used the open port"
say "none of $(count forbidden '^failed ') forbidden calls was served"
require_only_ciphertext

start_capture
deploy_client careless "http://$(kubectl get service web --output 'jsonpath={.spec.clusterIP}'):8080/"
await "a warning about the member that dials the ClusterIP" has_logged web 'node careless.* arrived on host-port 8080'
require_clear_text
