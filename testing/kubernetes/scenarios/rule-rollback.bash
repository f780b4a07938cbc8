# A release with a typing error in its first access rule is rolled back, and calls succeed again.
# Needs: programs control
{ service web web && server web 2 "$(pre_stop)"; } | apply
await_rollout
client http://web:8080/ | apply
await_balanced

kubectl set env deployment/web DUNLIN_ALLOW_FROM=cliant:8080 >/dev/null
await_rollout
! has_dunlin || await "the rule to refuse calls" has_logged client '^failed ' 20
kubectl rollout undo deployment/web >/dev/null 2>&1
await_rollout
await_balanced
start_counting_calls
require_no_failed_call "after the rollback"
