"""Overlays on four hosts, on which the client on A calls a virtual IP with backends on B, C and D. A bridge connects the hosts."""

import base64
import json
import os

from .overlays import DUNLIN_DEVICE, VXLAN_MTU, EncryptedDunlin, Overlay, Settings, write_secret

HOSTS = "ABCD"
UNDERLAY = {host: f"192.168.39.{number}" for number, host in enumerate(HOSTS, 1)}
OVERLAY = {host: f"10.78.0.{number}" for number, host in enumerate(HOSTS, 2)}


class Balanced(Overlay):
    backends = HOSTS[1:]
    server = "10.78.0.80"
    workloads = {host: host for host in HOSTS}

    @classmethod
    def check_supports(cls, name: str, underlay: str, load: str, settings: Settings) -> None:
        if underlay != "uncut" or load != "nginx" or settings.pin:
            raise RuntimeError(f"{name} supports only nginx on the underlay uncut, without --pin")

    def up(self) -> None:
        self.hosts.wire(through="W")
        self.ip("W", "link add br0 up type bridge")
        for host in HOSTS[2:]:
            self.ip(host, f"link add ul0 up type veth peer name to{host} netns {self.hosts.ns('W')}")
            self.ip(host, f"address add {UNDERLAY[host]}/24 dev ul0")
        for host in HOSTS:
            self.ip("W", f"link set to{host} master br0 up")
        self.start()

    def carried(self) -> tuple[int, int]:
        """Counts the backend that has received least, so that a sample is rejected unless all of them have served it."""
        received = (json.loads(self.ip(host, "-json -stats link show ul0"))[0]["stats64"]["rx"] for host in self.backends)
        return min((each["bytes"], each["packets"]) for each in received)


class BalancedDunlin(Balanced, EncryptedDunlin):
    """Four nodes that gossip, and agree on their keys themselves."""

    title = "encrypted Dunlin with a virtual IP"

    def start(self) -> None:
        directory = self.hosts.directory
        write_secret(directory / "gossip.key", base64.b64encode(os.urandom(32)).decode())
        for host in HOSTS:
            name = host.lower()
            endpoint = {"name": name, "addresses": [OVERLAY[host]], "device": DUNLIN_DEVICE, **({} if host == "A" else {"service": "web"})}
            config = {
                "node": f"lab-{name}",
                "dataPath": {"address": UNDERLAY[host], "mtu": 1500, **self.settings.data_path},
                "gossip": {"keyFile": str(directory / "gossip.key"), "join": [UNDERLAY["A"]]},
                "control": str(directory / f"{host}.sock"),
                "networks": [{"name": "lab", "vni": 4096, "encrypted": True, "subnets": ["10.78.0.0/24"], "endpoints": [endpoint],
                              "services": [{"name": "web", "vips": [self.server]}]}],
            }
            (directory / f"{host}.yaml").write_text(json.dumps(config))
            self.daemon(host, *self.program(self.settings), "run", "--config", str(directory / f"{host}.yaml"),
                        "--state", str(directory / f"{host}.state"))

    def await_ready(self, must_be_warm: bool) -> None:
        """One connection proves only one backend, so even a smoke test lets all nodes finish their start."""
        super().await_ready(True)

    def is_warm(self) -> bool:
        return all("is warm" in self.hosts.log(f"{host}.log") for host in HOSTS)


class BalancedDocker(Balanced):
    """Kernel VXLAN as Docker wires it. In place of Docker's IPVS and its further namespace, nftables balances in the client's."""

    title = "unencrypted kernel VXLAN with nftables"
    tools = ("nft", "bridge")
    workloads = {host: f"in{host}" for host in HOSTS}

    def start(self) -> None:
        for host, workload in self.workloads.items():
            self.ip(host, f"link add vx0 mtu {VXLAN_MTU} type vxlan id 42 dstport 4789 udpcsum local {UNDERLAY[host]}")
            for other in HOSTS.replace(host, ""):
                self.hosts.inside(host, "bridge", "fdb", "append", "00:00:00:00:00:00", "dev", "vx0", "dst", UNDERLAY[other])
            self.ip(host, "link add br0 up type bridge")
            self.ip(host, f"link add port0 mtu {VXLAN_MTU} type veth peer name eth0 netns {self.hosts.ns(workload)}")
            for port in ("vx0", "port0"):
                self.ip(host, f"link set {port} master br0 up")
            self.ip(workload, f"address add {OVERLAY[host]}/24 dev eth0")
            self.ip(workload, f"link set eth0 mtu {VXLAN_MTU} up")
        targets = ", ".join(f"{number} : {OVERLAY[host]}" for number, host in enumerate(self.backends))
        rule = f"ip daddr {self.server} dnat to numgen inc mod {len(self.backends)} map {{ {targets} }}"
        self.hosts.inside(self.workloads["A"], "nft", f"table ip lab {{ chain out {{ type nat hook output priority -100; {rule}; }}; }}")
