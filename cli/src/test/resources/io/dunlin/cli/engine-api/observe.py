"""Prints, as JSON, what a service's flags have produced: its specification, and each container from outside and inside.

Usage: observe.py SERVICE [IDS], where IDS are the containers that ran before an update. What means the same is printed the same:
empty values are left out, and lists without an order are sorted.
"""
import json
import re
import subprocess
import sys

UNORDERED = {"Env", "Mounts", "Secrets", "Configs", "Ulimits", "Groups", "GroupAdd", "Hosts", "ExtraHosts", "Constraints", "Ports",
             "CapabilityAdd", "CapabilityDrop", "CapAdd", "CapDrop", "Options", "DnsOptions", "Networks", "Aliases"}
CONFIG = ["Image", "Entrypoint", "Cmd", "Env", "User", "WorkingDir", "Hostname", "Tty", "OpenStdin", "StopSignal", "Labels"]
HOST_CONFIG = ["Init", "ReadonlyRootfs", "GroupAdd", "Ulimits", "Sysctls", "Memory", "MemorySwap", "MemoryReservation", "NanoCpus",
               "PidsLimit", "OomScoreAdj", "SecurityOpt", "Privileged", "LogConfig"]
INSIDE = r"""
echo "hostname $(busybox hostname)"; echo "directory $PWD"
echo "command $(busybox tr '\0' '|' </proc/1/cmdline)"
busybox env | busybox sed 's/^/variable /'
busybox grep -E '^(Uid|Gid|Groups|Cap...|NoNewPrivs|Seccomp):' /proc/1/status
busybox grep -E 'open files|core file|stack size' /proc/1/limits
busybox grep -E '^192\.0\.2\.|^2001:' /etc/hosts | busybox sed 's/^/hosts /'
busybox grep -E '^(search|options)' /etc/resolv.conf
echo "somaxconn $(cat /proc/sys/net/core/somaxconn)"; echo "port start $(cat /proc/sys/net/ipv4/ip_unprivileged_port_start)"
busybox awk '$2 == "/" || $2 ~ "^/m/" { sub(/,(relatime|lowerdir).*/, "", $4); print "mount", $2, $4 }' /proc/mounts
busybox awk '$2 ~ "^/m/" && $3 == "tmpfs" { print "tmpfs", $2, $4 }' /proc/mounts
for file in $(busybox find /run/secrets /m /page /c 2>/dev/null); do
    [ $file = /run/secrets ] || echo "file $(busybox stat -c '%n %u:%g %a' $file) $(cat $file 2>/dev/null)"
done
"""


def docker(*words):
    return subprocess.run(["docker", *words], check=True, stdout=subprocess.PIPE, text=True).stdout


def canonical(value, key=""):
    if isinstance(value, dict):
        fields = {name: canonical(each, name) for name, each in value.items() if not re.search("(Secret|Config)ID$", name)}
        return {name: each for name, each in fields.items() if each or key in ("Mode", "Labels")}
    if isinstance(value, list):
        items = [canonical(each) for each in value]
        return sorted(items, key=lambda each: json.dumps(each, sort_keys=True)) if key in UNORDERED else items
    return value


def specification(service):
    spec = json.loads(docker("service", "inspect", service))[0]["Spec"]
    template = spec["TaskTemplate"]
    for network in template.get("Networks", []):
        network["Target"] = docker("network", "inspect", "--format", "{{.Name}}", network["Target"]).strip()
    template.pop("Runtime", None)
    template["ContainerSpec"].pop("Isolation", None)
    return spec


def container(name):
    details = json.loads(docker("inspect", name))[0]
    config, host = details["Config"], details["HostConfig"]
    config["Labels"] = {key: value for key, value in config["Labels"].items() if not key.startswith(("dunlin.", "com.docker."))}
    if host["CpuQuota"]:  # Docker's swarm sets a CPU limit in either of two ways.
        host["NanoCpus"] = host["CpuQuota"] * 10**9 // host["CpuPeriod"]
    seen = {key: config.get(key) for key in CONFIG} | {key: host.get(key) for key in HOST_CONFIG}
    seen["Mounts"] = [{key: mount.get(key) for key in ("Type", "Name", "Destination", "RW", "Propagation")} for mount in details["Mounts"]
                      if mount["Destination"].startswith("/m/")]
    seen["Volumes"] = {mount["Destination"]: {key: volume[key] for key in ("Driver", "Labels", "Options")}
                       for mount in seen["Mounts"] if mount["Type"] == "volume"
                       for volume in json.loads(docker("volume", "inspect", mount["Name"]))}
    seen["Networks"] = list(details["NetworkSettings"]["Networks"])
    lines = docker("exec", name, "/bin/sh", "-c", INSIDE).splitlines()
    seen["Inside"] = {re.sub(r"\s+", " ", line).replace(name, "ID"): True for line in lines}
    return json.loads(re.sub("[0-9a-f]{64}|" + name, "ID", json.dumps(seen)))


def main(service, before=None):
    names = docker("ps", "--quiet", "--filter", "label=com.docker.swarm.service.name=" + service).split()
    result = {"Spec": specification(service)}
    if service != "stored":
        result["Containers"] = [container(name) for name in names]
        result["IsReplaced"] = before is not None and not set(names) & set(before.split())
    print(re.sub(r":latest\b", "", json.dumps(canonical(result))))


main(*sys.argv[1:])
