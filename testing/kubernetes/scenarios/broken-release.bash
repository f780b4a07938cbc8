# A Spring Boot release that listens, but is never ready, gets no call and stalls its rollout. A slow one gets calls once it is ready.
# Needs: programs control
release() { # SECONDS_TO_LOAD
    deployment web 1 "exec run Shop $1" "$(probe readiness /actuator/health/readiness)" "$(pre_stop)" | apply
}

service web web | apply
release 0
await_rollout
client http://web:8080/ | apply
await_balanced
start_counting_calls

release 3600
await "the broken release to listen" has_logged web 'Started Shop' 2
! kubectl rollout status deployment/web --timeout=15s >/dev/null 2>&1 || fail "the broken release has rolled out"
require_no_failed_call "a release that is never ready"

release 10
await_rollout
await_balanced
require_no_failed_call "a slow release"
