# Hosts on one bridge, each with its own network, processes, mounts and name. Host N is hN, at 192.168.39.N, and host 0 is
# the bridge. They have no route to this machine or beyond it.
# shellcheck disable=SC2154 # The caller sets $work.

readonly CGROUP=dunlin-kubernetes-$$
first_process=()

on() { # HOST COMMAND...
    nsenter --target "${first_process[$1]}" --net --mount --pid --uts env --chdir="$PWD" "${@:2}"
}

# Starts a program in the background, without this machine's proxy settings. It logs to NAME.log in the current directory.
start_on() { # HOST NAME COMMAND...
    on "$1" env -i PATH="$PATH" HOME="$work" sh -c 'echo $$ >"$0"; exec "$@"' "$2.pid$1" "${@:3}" >"$2.log" 2>&1 </dev/null &
}

stop_on() { # HOST NAME
    local pid
    pid=$(<"$2.pid$1")
    on "$1" kill "$pid"
    await "$2 to exit" on "$1" test ! -e "/proc/$pid"
    rm "$2.pid$1"
}

# Stops the programs that were started in the current directory.
stop_all() {
    local file
    for file in *.pid?; do
        [ ! -e "$file" ] || on "${file: -1}" kill "$(<"$file")" 2>/dev/null || true
    done
}

create_namespaces() { # HOST
    # The host ends with this script, even if that is killed.
    setpriv --pdeathsig KILL unshare --net --mount --pid --uts --fork --kill-child --mount-proc bash -ec '
        hostname "$0"; mount -t tmpfs tmpfs /run; ip link set lo up; touch "$1"
        while :; do sleep 1000; done' "h$1" "$work/h$1.up" </dev/null >"$work/h$1.log" 2>&1 &
    await "host h$1" test -e "$work/h$1.up"
    first_process[$1]=$(pgrep -P $!)
}

create_hosts() { # HOST...
    local n
    create_namespaces 0
    on 0 ip link add br0 up type bridge
    for n in "$@"; do
        create_namespaces "$n"
        ip link add eth0 netns "${first_process[n]}" type veth peer name "port$n" netns "${first_process[0]}"
        on 0 ip link set "port$n" master br0 up
        on "$n" ip address add "192.168.39.$n/24" dev eth0
        on "$n" ip link set eth0 up
    done
}

# Keeps a kubelet from changing this machine. It insists on six settings of the kernel, so it is shown files with those
# values, and cannot write the real ones. Its state, its logs and its pods' control groups are separate too.
confine() { # HOST
    local n=$1 path setting
    mkdir -p "$work/h$n"/{lib,log/pods,sysctl}
    echo "nameserver 127.0.0.1" >"$work/h$n/resolv.conf"
    on "$n" mount --bind "$work/h$n/lib" /var/lib
    on "$n" mount --bind "$work/h$n/log" /var/log
    on "$n" mount --bind "$work/h$n/resolv.conf" /etc/resolv.conf
    for path in /proc/sys/{vm,kernel,fs} /sys/module; do
        on "$n" mount --bind -o ro "$path" "$path"
    done
    for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
        kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
        path=$work/h$n/sysctl/$(basename "$setting")
        echo "${setting#*=}" >"$path"
        on "$n" mount --bind -o ro "$path" "/proc/sys/${setting%=*}"
    done
    for path in $(findmnt -nlo TARGET -t cgroup,cgroup2); do
        mkdir "$path/$CGROUP-$n"
    done
}

# All processes and mounts of a host end with its first process.
delete_hosts() {
    [ ${#first_process[@]} = 0 ] || kill -KILL "${first_process[@]}"
    wait
    find /sys/fs/cgroup -depth -type d -path "*/$CGROUP-*" -exec rmdir {} +
}
