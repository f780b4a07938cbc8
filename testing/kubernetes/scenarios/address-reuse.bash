# Pods of two Services take over each other's addresses 50 times, and no call reaches the wrong Service.
# Needs: programs control alone
{ service web web && server web 1 && service cart cart && server cart 1; } | apply
await_rollout
SPEC='nodeName: h2' client http://{web,cart}:8080/ | apply # On the visitors' bridge, it has ARP entries of its own for them.
await_calls 20
start_counting_calls

apps=(web cart) reuses=0 round=0
touch addresses
while [ $reuses -lt "${ROUNDS:-50}" ]; do
    round=$((round + 1))
    [ $round -le $((2 * ${ROUNDS:-50} + 5)) ] || fail "only $reuses addresses were reused in $round rounds"
    app=${apps[round % 2]}
    pod=$app-visitor-$round
    on 2 rm -f /var/lib/cni/networks/pods/last_reserved_ip.0 # The next pod then gets the lowest free address.
    on 2 ip neighbor flush dev cni0 # Otherwise, a pod that sends nothing is unreachable until its predecessor's ARP entry expires.
    NAME=$pod SPEC='nodeName: h2' bare_pod "$app" 'exec run Server' "$(probe readiness /health)" "$(pre_stop)" | apply
    await "a call to $pod" has_logged client "^ok .* $pod\$"
    address=$(kubectl get pod "$pod" --output 'jsonpath={.status.podIP}')
    ! grep -qxF "$address" addresses || reuses=$((reuses + 1))
    echo "$address" >>addresses
    kubectl delete pod "$pod" >/dev/null
done
require_no_more_failures_than_control "$reuses reuses of $(sort -u addresses | wc -l) addresses"
! grep -E 'misdirected|//web:8080/ cart-|//cart:8080/ web-' calls || fail "calls were misdirected"
