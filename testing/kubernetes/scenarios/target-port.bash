# A Service maps port 80 to a named port 8080, as those of Quarkus and JHipster do.
# Needs: programs control
service web web 'ports: [{port: 80, targetPort: http}]' | apply
server web 1 'ports: [{name: http, containerPort: 8080}]' | apply
await_rollout
client http://web:80/ | apply
await_balanced
start_counting_calls
require_no_failed_call "port 80"
