# Adding Dunlin and removing it, in any order and under load, loses no more calls than the same rollouts without it.
# Needs: programs control

# Each step changes a variable too, so that the control has the same rollouts.
step() { # DESCRIPTION APP=MODE...
    local change
    for change in "${@:2}"; do
        case $change in
            web=*) MODE=${change#*=} VARIABLES="{name: STEP, value: $1}" server web 2 "$(pre_stop)" ;;
            client=*) MODE=${change#*=} VARIABLES="{name: STEP, value: $1}" client http://web:8080/ ;;
        esac
    done | apply
    await_rollout
    await_balanced
    require_no_more_failures_than_control "$1"
}

{ service web web && MODE=none server web 2 "$(pre_stop)"; } | apply
await_rollout
MODE=none client http://web:8080/ | apply
await_rollout
await_balanced
start_counting_calls

step "adding both" web=permissive client=permissive
step "removing the service first" web=none
step "adding the service last" web=permissive
require_clear_text
start_capture
await_calls 20
require_only_ciphertext

start_capture
step "removing the client first" client=none
step "adding the client last" client=permissive
step "removing both" web=none client=none
require_clear_text
