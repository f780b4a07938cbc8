# Two JGroups members bind their pods' addresses, and find each other through a second, headless Service, as Keycloak's do.
# Needs: programs control
{
    service login login
    service login-discovery login 'clusterIP: None, publishNotReadyAddresses: true'
    stateful_set login-discovery login 2 'exec run JGroupsMember login-discovery' "$(probe readiness /health)"
} | apply
await_rollout
for pod in login-{0,1}; do
    await "$pod to see two members" has_logged "$pod" '^members 2' 3
done
