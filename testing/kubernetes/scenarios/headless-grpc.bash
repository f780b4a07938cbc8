# A gRPC client balances over all three pods of a headless Service.
# Needs: programs control
service web web 'clusterIP: None, ports: [{port: 9555}]' | apply
deployment web 3 'exec run Grpc' 'readinessProbe: {tcpSocket: {port: 9555}, periodSeconds: 2}' | apply
await_rollout
deployment client 1 'exec run Grpc dns:///web:9555' | apply
await_rollout
await_balanced
start_counting_calls
require_no_failed_call "three replicas"
