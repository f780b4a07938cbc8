# The key rotates under load, without a failed call or a restart, and the old key is then refused.
# Needs: example
create_component_key
deploy_component_example
members=$(pods web && pods client)
start_counting_calls
from_reference '> new.key' 'publish()'
step=0
for keys in 'cluster.key new.key' 'new.key cluster.key' 'new.key #'; do
    from_reference "publish $keys" >/dev/null
    step=$((step + 1))
    for pod in $members; do
        await "$pod to follow step $step" has_logged "$pod" 'key file .* has changed' $step
    done
done

start_outside old-key service=client,key-file=cluster.key Client http://web:8080/
await "the old key to be refused" grep 'error: .*rejects this JVM' old-key.log
start_outside new-key service=client,key-file=new.key Client http://web:8080/
await "the new key to be accepted" grep '^ok ' new-key.log
stop_on 3 new-key
require_no_failed_call "the rotation"
[ "$(pods web && pods client)" = "$members" ] || fail "pods have been replaced"
