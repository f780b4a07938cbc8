# Strict pods of the newest release upgrade one at a time, lose no call, and send no clear text.
# Needs: programs alone
# shellcheck disable=SC2154 # The caller sets $home and $work.
AGENT=$("$home/testing/compatibility/build-release" newest)/dunlin-agent.jar "$home/packaging/agent-image" release.tar

roll() { # OCCASION MANIFEST...
    "${@:2}" | apply
    await_rollout
    await_balanced
    require_no_failed_call "$1"
}

# Both images have the same tag, so a pod gets the one that was loaded last.
load_image release.tar
{ service web web && MODE=strict server web 2; } | apply
await_rollout
MODE=strict client http://web:8080/ | apply
await_rollout
await_balanced
start_counting_calls
load_image "$work/agent.tar"
MODE=strict roll "upgrading the service before its caller" server web 2
MODE=strict roll "upgrading the caller" client http://web:8080/
