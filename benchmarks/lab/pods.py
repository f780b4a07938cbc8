"""The path between two pods on two Kubernetes nodes.

    pod A --veth-- node X --NIC-- cable --NIC-- node Y --veth-- pod B

The nodes route and track connections, as with kube-proxy. The cable (xdp.py) carries plain frames, so a node segments what it
sends, and coalesces what it receives only as a real one would. The NICs have GRO, and no segmentation offload.
"""

import ctypes
import os
import socket
import sys

from hosts import Hosts, run
from jvms import HOME

NAMES = "ABXYW"
OLD_KERNELS_BUFFER = 212992  # The default of net.core.rmem_max and wmem_max before Linux 6.18.
PIDFD_GETFD = 438


def wire(hosts: Hosts, forwards_gro: bool, loss_percent: float, round_trip_ms: float) -> None:
    """Creates the namespaces. The pods have the addresses and the interface of the hosts A and B."""
    for name in NAMES:
        run("ip", "netns", "add", hosts.ns(name))
        run("ip", "-n", hosts.ns(name), "link", "set", "lo", "up")
    for pod, node, n in (("A", "X", 1), ("B", "Y", 2)):
        hosts.inside(node, "sh", "-ec", f"""
            ip link add pod type veth peer name ul0 netns {hosts.ns(pod)}
            ip link add nic type veth peer name to{pod} netns {hosts.ns('W')}
            ip link set pod up; ip link set nic up; ip address add 192.168.40.{n}/24 dev nic
            sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.pod.proxy_arp=1 net.ipv4.neigh.pod.proxy_delay=0
            for i in $(seq {n} 2 30); do ip route add 192.168.39.$i dev pod; done
            ip route add 192.168.39.0/24 via 192.168.40.{3 - n}
            ethtool -K nic gro on tso off tx-udp-segmentation off tx off rx-udp-gro-forwarding {'on' if forwards_gro else 'off'}
            nft 'add table ip t; add chain ip t f {{ type filter hook forward priority 0; }}; add rule ip t f ct state established accept'""")
        hosts.inside("W", "ip", "link", "set", f"to{pod}", "up")
        hosts.inside(pod, "sh", "-ec", f"ip address add 192.168.39.{n}/24 dev ul0; ip link set ul0 up")
    cable, *delay = ["delay_line.py", str(round_trip_ms / 2)] if round_trip_ms else ["xdp.py"]
    hosts.start("W", "cable.log", sys.executable, str(HOME / "benchmarks/lab" / cable), "toA", "toB", str(loss_percent), *delay)
    hosts.await_("the cable", lambda: "joined" in hosts.log("cable.log"))


def limit_udp_buffers(pid: int) -> None:
    """Shrinks the buffers of a process's UDP sockets as an older kernel would. The sysctl itself is global to the machine."""
    process = os.pidfd_open(pid)
    try:
        for name in os.listdir(f"/proc/{pid}/fd"):
            if not os.path.realpath(f"/proc/{pid}/fd/{name}").rpartition("/")[2].startswith("socket:"):
                continue
            descriptor = ctypes.CDLL(None).syscall(PIDFD_GETFD, process, int(name), 0)
            if descriptor < 0 and not os.path.lexists(f"/proc/{pid}/fd/{name}"):
                continue  # The process has just closed it.
            with socket.socket(fileno=descriptor) as copy:
                for option in (socket.SO_RCVBUF, socket.SO_SNDBUF) if copy.type == socket.SOCK_DGRAM else ():
                    if copy.getsockopt(socket.SOL_SOCKET, option) > 2 * OLD_KERNELS_BUFFER:
                        copy.setsockopt(socket.SOL_SOCKET, option, OLD_KERNELS_BUFFER)
    finally:
        os.close(process)
