# Three Hazelcast members find each other through the API, as in Hazelcast's chart, and only one gets the lock.
# Needs: programs control
# shellcheck disable=SC2154 # The caller sets $namespace.
: "${discovery:=service-name=grid namespace=$namespace kubernetes-master=https://kubernetes.default.svc expose-externally=false}"
kubectl create rolebinding view --clusterrole=view --serviceaccount="$namespace:default" >/dev/null
service grid grid 'clusterIP: None, publishNotReadyAddresses: true, ports: [{port: 5701}]' | apply
stateful_set grid grid 3 "exec run HazelcastMember $discovery" "$(probe readiness /health)" | apply
await_rollout
for pod in grid-{0,1,2}; do
    await "$pod to see three members" has_logged "$pod" '^members 3' 5
done
require_equal "the holders of the lock" "$(count grid 'holds the lock')" 1
