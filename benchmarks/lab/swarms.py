"""Shared setup for the scripts in this directory that need a swarm: hosts on one bridge, each with a node."""

import contextlib
import json
import os
import pathlib
import subprocess
import time

from hosts import run

HOME = pathlib.Path(__file__).resolve().parents[2]
PREFIX = os.environ.get("DUNLIN_LAB_PREFIX", f"dlq{os.getpid()}")
# A killed node cannot delete its files in /etc/netns, so each host gets its own.
OWN_RUN = "mount -t tmpfs tmpfs /run && mkdir -p /etc/netns && mount -t tmpfs tmpfs /etc/netns && echo ready && while :; do sleep 1000; done"


class Host:
    """A host with a node. Its init process is a shell, which reaps orphaned processes."""

    def __init__(self, directory, number, launcher=HOME / "overlay-node"):
        self.launcher = str(launcher)
        self.name = f"h{number}"
        self.address = f"192.168.39.{number}"
        self.directory = directory / self.name
        self.directory.mkdir()
        try:
            network(self.name, self.address)
            self.boot()
        except BaseException:  # The caller does not get this host, and so cannot remove it.
            run("ip", "netns", "del", PREFIX + self.name, check=False)
            raise

    def boot(self):
        self.world = subprocess.Popen(
            ["setpriv", "--pdeathsig=KILL", "nsenter", f"--net=/run/netns/{PREFIX}{self.name}",
             "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", OWN_RUN],
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        assert self.world.stdout.readline() == "ready\n"
        self.first = run("pgrep", "-P", str(self.world.pid)).strip()
        with open(self.directory / "log", "w") as log:
            self.node = subprocess.Popen([*self.inside(), self.launcher, "run", "--name", self.name, "--state", str(self.directory / "state")],
                                         stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT)

    def inside(self):
        return ["nsenter", "--target", self.first, "--net", "--mount", "--pid"]

    def log(self):
        return (self.directory / "log").read_text()

    def check_running(self):
        if self.node.poll() is not None:
            raise RuntimeError(f"the node {self.name} has exited: {self.log()[-600:]}")

    def has_logged(self, text):
        self.check_running()
        return text in self.log()

    def ask(self, what, **fields):
        """Sends a request to the node's control socket with curl, which avoids the startup time of a JVM."""
        answer = json.loads(run(*self.inside(), "curl", "-s", "--unix-socket", f"/run/dunlin/{self.name}.sock", "-H", "Content-Type: application/json",
                                "-d", json.dumps(fields), f"http://node/v1/{what}"))
        if "error" in answer:
            raise RuntimeError(f"{what}: {answer['error']}")
        return answer

    def running(self, service):
        one = self.ask("inspect-service", service=service)["services"][0]
        return one["tasks"]["running"], one

    def kill(self):
        with contextlib.suppress(ProcessLookupError):  # Ctrl-C reaches the host too.
            os.kill(int(self.first), 9)
        self.world.wait()


def network(name, address):
    namespace = PREFIX + name
    run("ip", "netns", "add", namespace)
    run("ip", "-n", namespace, "link", "set", "lo", "up")
    run("ip", "link", "add", "ul0", "mtu", "1500", "netns", namespace, "type", "veth", "peer", "name", name, "netns", f"{PREFIX}switch")
    run("ip", "-n", namespace, "addr", "add", f"{address}/24", "dev", "ul0")
    run("ip", "-n", namespace, "link", "set", "ul0", "up")
    run("ip", "-n", f"{PREFIX}switch", "link", "set", name, "master", "br0", "up")


def until(what, condition, hosts, seconds=120):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise RuntimeError(f"timed out after {seconds} s waiting for: {what}\n" + "\n".join(host.log()[-600:] for host in hosts))
        time.sleep(0.01)


def swarm(hosts, managers=1):
    for host in hosts:
        until(f"{host.name} accepts requests", lambda: host.has_logged("waits: no node runs here yet"), hosts)
    hosts[0].ask("swarm-init", advertise=hosts[0].address)
    for index, host in enumerate(hosts[1:], 1):
        token = hosts[0].ask("swarm-token", role="manager" if index < managers else "worker")["token"]
        host.ask("swarm-join", token=token, managers=[hosts[0].address], advertise=host.address)
    for host in hosts:
        until(f"{host.name} is warm", lambda: host.has_logged("is warm"), hosts, 240)


def switch():
    run("ip", "netns", "add", f"{PREFIX}switch")
    run("ip", "-n", f"{PREFIX}switch", "link", "add", "br0", "type", "bridge")
    run("ip", "-n", f"{PREFIX}switch", "link", "set", "br0", "up")


def remove(hosts, *namespaces):
    """Kills the hosts, and deletes their namespaces, the switch and the given other namespaces."""
    for host in hosts:
        if host.world.poll() is None:
            host.kill()
    for name in ["switch", *namespaces, *(host.name for host in hosts)]:
        run("ip", "netns", "del", PREFIX + name, check=False)
