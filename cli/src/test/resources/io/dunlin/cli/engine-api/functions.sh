# The shell functions that commands.txt uses.
# shellcheck shell=bash disable=SC2046 # Lists of IDs are split on purpose.
set -o pipefail

# A task's program. It prints a line on each stream, and exits at once when it is stopped.
IDLE=(sh -c 'trap exit TERM; echo out; echo err >&2; sleep 1000 & wait')

# create OPTION...: creates a service that runs IDLE.
create() { docker service create --detach --no-resolve-image "$@" busybox "${IDLE[@]}"; }

update() { docker service update --detach --no-resolve-image "$@"; }

deploy() { docker stack deploy --resolve-image never --compose-file stack.yml "$@"; }

# states SERVICE STATE...: succeeds if these are the states of all tasks of the service, in alphabetical order.
states() { [ "$(docker service ps --format '{{.CurrentState}}' "$1" | cut -d ' ' -f 1 | sort | xargs)" = "${*:2}" ]; }

# updated SERVICE STATE: succeeds if the service's update is in that state.
updated() { [ "$(docker service inspect --format '{{.UpdateStatus.State}}' "$1")" = "$2" ]; }

# logged SERVICE COUNT: succeeds if the service's log has that many lines.
logged() { [ "$(docker service logs "$1" 2>&1 | wc -l)" = "$2" ]; }

# task SERVICE: prints the ID of the service's first current task.
task() { docker service ps --quiet --no-trunc --filter desired-state=running "$1" | sed -n 1p; }

# health SERVICE TEMPLATE: formats the health of the service's container.
health() { docker inspect --format "{{with .State.Health}}$2{{end}}" $(docker ps --quiet --filter "name=$1"); }

# events OPTION...: prints the events since the time in ~/start.
events() { docker events --since "$(cat ~/start)" --until 0s --format '{{.Scope}} {{.Type}} {{.Action}} {{.Actor.Attributes.name}}' "$@"; }

# Fails after a pause, which keeps a wait from taking the CPU away from the tasks that it waits for.
not_yet() { sleep 0.2; false; }

# Prints the state of the swarm, for the message of a wait that failed.
describe() { docker service ls; docker service ps --no-trunc $(docker service ls --quiet); docker ps --all; docker network ls; }

# The functions of flags-commands.txt.

# service COMMAND...: runs Docker's command against Docker, and Dunlin's against Dunlin. Prints only the last line of an error.
service() {
    local program=overlay-node
    [ "$DOCKER_HOST" != unix:///run/docker.sock ] || program=docker
    $program service "$@" >/dev/null 2>~/errors || { echo "refused: $(tail -n 1 ~/errors)"; false; }
}

containers() { docker ps --quiet --filter "label=com.docker.swarm.service.name=$1"; }

# run NAME OPTION... IMAGE [ARGUMENT...]: creates a service, waits for it, and prints the result.
run() {
    service create --quiet --no-resolve-image --network back --endpoint-mode dnsrr --update-monitor 500ms --name "$@" &&
        python3 observe.py "$1"
}

# change NAME OPTION...: updates a service, waits for it, and prints the result.
change() {
    local before
    before=$(containers "$1")
    service update --quiet --no-resolve-image "${@:2}" "$1" && python3 observe.py "$1" "$before"
}

# store OPTION... IMAGE: replaces the service "stored", and prints only its specification.
store() {
    docker service rm stored >/dev/null 2>&1
    service create --detach --network back --name stored "$@" && python3 observe.py stored
}

# amend OPTION...: updates the service "stored", and prints only its specification.
amend() { service update --detach "$@" stored && python3 observe.py stored; }
