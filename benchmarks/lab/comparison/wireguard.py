"""A tunnel of wireguard-go between two hosts."""

import itertools
import os
import pathlib
from collections.abc import Callable

from hosts import Hosts, run

from . import programs


def connect(hosts: Hosts, start: Callable[..., object], underlay: dict[str, str], overlay: dict[str, str]) -> dict[str, str]:
    """Runs wireguard-go with `start(host, *command)`, and returns each host's device, which still needs its address."""
    keys = {host: hosts.directory / f"{host}.key" for host in underlay}
    devices = {host: f"wg{os.getpid()}{host}" for host in underlay}  # All namespaces share the directory of the control sockets.
    for key in keys.values():
        key.touch(0o600)
        key.write_text(run("wg", "genkey"))
    for host, other in itertools.permutations(underlay):
        start(host, str(programs.peers() / "wireguard-go"), "--foreground", devices[host])
        hosts.await_("wireguard-go's control socket", pathlib.Path(f"/run/wireguard/{devices[host]}.sock").exists)
        public_key = run("sh", "-c", 'wg pubkey <"$0"', str(keys[other])).strip()
        hosts.inside(host, "wg", "set", devices[host], "listen-port", "51820", "private-key", str(keys[host]),
                     "peer", public_key, "allowed-ips", overlay[other], "endpoint", f"{underlay[other]}:51820")
    return devices
