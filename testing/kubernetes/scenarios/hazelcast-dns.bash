# Three Hazelcast members find each other through the name of a headless Service, and only one gets the lock.
# Needs: programs control
# shellcheck disable=SC2154 # The caller sets $here and $namespace.
discovery=service-dns=grid.$namespace.svc.cluster.local
# shellcheck source=hazelcast.bash
. "$here/scenarios/hazelcast.bash"
