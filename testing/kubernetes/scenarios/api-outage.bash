# While the API server is stopped for two minutes, the containers of a client and of a replica restart.
# Needs: programs control alone
{ service web web && server web 2; } | apply
await_rollout
client http://web:8080/ | apply
await_balanced
start_counting_calls
expect_restarts

# shellcheck disable=SC2154 # The caller sets $work and $namespace.
require_calls_after_restart() {
    [ "$(cat "$work/pods/${namespace}_client"*.main.1.log | grep -c ' ok ')" -ge 100 ] || fail "the restarted client makes no calls"
}

kill_client=$(container_killer "$(pods client)")
kill_replica=$(container_killer "$(pods web | head -n 1)")
meet
(
    sleep 10 && $kill_client
    sleep 40 && $kill_replica
    sleep 60 && require_calls_after_restart
) &
restarts=$!
once interrupt_api_server 120
wait $restarts

await_rollout
await_balanced
require_no_more_failures_than_control "the outage"
! grep misdirected calls || fail "calls were misdirected"

# The next scenario's Services need names. CoreDNS reconnects with a backoff. So does each cache of the controllers, and while
# that of the EndpointSlices is stale, a new Service can be put off for minutes.
once restart_controllers
{ service later later 'clusterIP: None, ports: [{port: 8080}]' && MODE=none server later 1; } | apply
await_rollout
await "a new Service to resolve" fetch later http://later:8080/
say "a new Service resolves without the agent"
