# Labeled pods answer, encrypted or not: one without a JVM, a server beside a JVM, and a JVM that another has forked.
# Needs: programs control
httpd='mkdir /tmp/www; hostname >/tmp/www/index.html; httpd -h /tmp/www -p 9090'
{
    service native native 'ports: [{port: 9090}]'
    deployment native 1 "$httpd -f" "$(probe readiness / 9090)"
    service beside beside 'ports: [{port: 9090}]'
    deployment beside 1 "$httpd; exec run Server" "$(probe readiness /health)"
    service forked forked
    deployment forked 1 'exec run Supervisor run Server' "$(probe readiness /health)"
} | apply
await_rollout
client http://native:9090/ http://beside:9090/ http://forked:8080/ | apply
await_calls 30
start_counting_calls
require_no_failed_call "three kinds of pods"
require_clear_text
