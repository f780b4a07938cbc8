"""Two hosts, A and B, each behind its own nftables router, and two public hosts, P and Q, as network namespaces."""

import base64
import json
import os
import pathlib
import signal

from hosts import Hosts, run

UNDERLAY = {"P": "192.168.39.1", "Q": "192.168.39.2", "A": "172.16.1.2", "B": "172.16.2.2"}
OVERLAY = {"A": "10.78.0.2", "B": "10.78.0.3", "P": "10.78.0.4"}
ROUTERS = {
    "ordinary": ("accept", "accept"),
    "punched": ("masquerade", "iifname lan accept"),
    "relayed": ("masquerade fully-random", "iifname lan accept"),
    "link": ("masquerade", "iifname lan meta l4proto tcp accept"),
}


class World(Hosts):
    """One copy of the topology."""

    def __init__(self, directory, prefix, name, routers, program):
        """`routers` is a key of ROUTERS, and `program` is the command that runs overlay-node, as a list."""
        super().__init__(pathlib.Path(directory) / name, f"{prefix}-{name}-", ["S", "P", "Q", "RA", "RB", "A", "B"])
        self.directory.mkdir()
        self.name, self.routers, self.program = name, routers, program

    def ip(self, name, words):
        run("ip", "-n", self.ns(name), *words.split())

    def build(self):
        for name in self.names:
            run("ip", "netns", "add", self.ns(name))
            self.ip(name, "link set lo up")
        self.ip("S", "link add br0 type bridge")
        self.ip("S", "link set br0 up")
        for name, host in (("P", 1), ("Q", 2), ("RA", 101), ("RB", 102)):
            self.ip(name, f"link add wan type veth peer name to{name} netns {self.ns('S')}")
            self.ip("S", f"link set to{name} master br0 up")
            self.ip(name, f"address add 192.168.39.{host}/24 dev wan")
            self.ip(name, "link set wan up")
        for lan, host in ((1, "A"), (2, "B")):
            self.add_router("R" + host, lan, host)

    def add_router(self, router, lan, host):
        self.ip(router, f"link add lan type veth peer name eth0 netns {self.ns(host)}")
        for name, device, address in ((router, "lan", f"172.16.{lan}.1"), (host, "eth0", UNDERLAY[host])):
            self.ip(name, f"address add {address}/24 dev {device}")
            self.ip(name, f"link set {device} up")
        self.ip(host, f"route add default via 172.16.{lan}.1")
        for other in {"P", "Q", "RA", "RB"} - {router}:
            # Behind NAT, the router silently drops what arrives for these addresses, as the internet would.
            self.ip(other, f"route add 172.16.{lan}.0/24 via 192.168.39.10{lan}")
        self.inside(router, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        translation, admission = ROUTERS[self.routers]
        self.inside(router, "nft", f"""table ip router {{
            counter direct {{}}; counter tcp_public {{}}; counter udp_p {{}}; counter udp_q {{}}
            chain leaving {{ type nat hook postrouting priority srcnat; oifname wan {translation}; }}
            chain own {{ type filter hook input priority filter; iifname wan drop; }}
            chain through {{ type filter hook forward priority filter; policy drop; ct state established,related accept; {admission}; }}
            chain count {{ type filter hook postrouting priority 0; oifname lan meta length > 1000 jump sources; }}
            chain sources {{
                meta l4proto tcp counter name tcp_public return
                ip saddr {UNDERLAY['P']} counter name udp_p return
                ip saddr {UNDERLAY['Q']} counter name udp_q return
                counter name direct
            }}
        }}""")

    def arrived(self):
        """Returns the bytes that have reached B in large packets, for each way to get there."""
        listed = json.loads(self.inside("RB", "nft", "-j", "list", "counters"))["nftables"]
        return {each["counter"]["name"]: each["counter"]["bytes"] for each in listed if "counter" in each}

    def path_during(self, action):
        """Runs the action, and returns its result and the counter that grew most, or None if none grew."""
        before = self.arrived()
        result = action()
        grown = {name: count - before[name] for name, count in self.arrived().items()}
        return result, max(grown, key=grown.get) if any(grown.values()) else None

    def node(self, name, seeds=("P",)):
        key = self.directory / "key"
        if not key.exists():
            key.touch(0o600)
            key.write_bytes(base64.b64encode(os.urandom(32)))
        config = {
            "node": name.lower(), "dataPath": {"address": UNDERLAY[name]}, "engineApi": False,
            "control": str(self.directory / f"{name}.sock"),
            "gossip": {"join": [UNDERLAY[seed] for seed in seeds if seed != name], "keyFile": str(key)},
        }
        if name in "AB":
            config["networks"] = [{"name": "lab", "vni": 4096, "encrypted": True, "subnets": ["10.78.0.0/24"],
                                   "endpoints": [{"name": name.lower(), "addresses": [OVERLAY[name]]}]}]
        (self.directory / f"{name}.yaml").write_text(json.dumps(config))
        return self.start(name, f"{name}.log", *self.program, "run", "--config", str(self.directory / f"{name}.yaml"), counted=True)

    def ready_node(self, name, seeds=("P",)):
        process = self.node(name, seeds)
        self.await_(f"node {name} of {self.name} is ready", lambda: "is ready" in self.log(f"{name}.log"))
        return process

    def nebula(self, programs):
        def path(name):
            return str(self.directory / name)

        run(f"{programs}/nebula-cert", "ca", "-name", "lab", "-out-crt", path("ca.crt"), "-out-key", path("ca.key"))
        for name in "PBA":
            run(f"{programs}/nebula-cert", "sign", "-name", name, "-ip", OVERLAY[name] + "/24", "-ca-crt", path("ca.crt"),
                "-ca-key", path("ca.key"), "-out-crt", path(name + ".crt"), "-out-key", path(name + ".key"))
            others = [] if name == "P" else [OVERLAY["P"]]
            anything = [{"port": "any", "proto": "any", "host": "any"}]
            pathlib.Path(path(name + ".yml")).write_text(json.dumps({
                "pki": {"ca": path("ca.crt"), "cert": path(name + ".crt"), "key": path(name + ".key")},
                "static_host_map": {other: [UNDERLAY["P"] + ":4242"] for other in others},
                "lighthouse": {"am_lighthouse": name == "P", "hosts": others},
                "relay": {"am_relay": name == "P", "relays": others},
                "listen": {"host": "0.0.0.0", "port": 4242}, "cipher": "aes", "logging": {"level": "error"},
                "firewall": {"outbound": anything, "inbound": anything}}))
            self.start(name, f"{name}.log", f"{programs}/nebula", "-config", path(name + ".yml"), counted=True)

    def stop(self, process, how=signal.SIGTERM):
        self.processes = [each for each in self.processes if each[0] is not process]
        process.send_signal(how)
        process.wait(30)

    def is_connected(self):
        return "ok" in self.inside("A", "bash", "-c", f"timeout 1 bash -c ': </dev/tcp/{OVERLAY['B']}/5201' && echo ok", check=False)

    def gigabits(self, seconds):
        report = json.loads(self.inside("A", "iperf3", "-J", "-c", OVERLAY["B"], "-t", str(seconds)))
        return report["end"]["sum_received"]["bits_per_second"] / 1e9
