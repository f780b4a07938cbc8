# In 20 cold starts, the pods form one cluster each time, and no container restarts.
# Needs: example
create_component_key
for round in $(seq "${ROUNDS:-20}"); do
    kubectl delete deployments --all --cascade=foreground >/dev/null
    started=$SECONDS
    deploy_component_example # The client reaches both replicas only if all three are in one cluster.
    require_no_restart
    say "start $round: one cluster after $((SECONDS - started)) s"
done
