# A pod is called by its own IP, a second Service, a headless Service, its own name, and the variable WEB_SERVICE_HOST.
# Needs: programs control
{
    service web web
    service web-admin web
    service web-headless web 'clusterIP: None, ports: [{port: 8080}]'
    stateful_set web-headless web 1 'exec run Server' "$(probe readiness /health)"
} | apply
await_rollout
client http://web:8080/{,advertised} http://{web-admin,web-headless,web-0.web-headless,\$WEB_SERVICE_HOST}:8080/ | apply
await_rollout
await_balanced
start_counting_calls
require_no_failed_call "six addresses"
