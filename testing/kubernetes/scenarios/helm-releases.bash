# Two releases of the unchanged chart of "helm create" share a labeled namespace, and both are called.
# Needs: programs control
# shellcheck disable=SC2154 # The caller sets $namespace.
! has_dunlin || kubectl label namespace "$namespace" dunlin/encryption=permissive >/dev/null
for name in web cart; do
    helm create $name >/dev/null
    helm install $name ./$name --values - >/dev/null <<END
image: {repository: localhost/programs, tag: "1"}
service: {port: 8080}
livenessProbe: {initialDelaySeconds: 60}
podSecurityContext: $RESTRICTED_POD
securityContext: $RESTRICTED
END
done
await_rollout
MODE=none client http://{web,cart}:8080/ | apply
await_calls 20
start_counting_calls
require_no_failed_call "two releases"
