"""The ways in which benchmarks/lab/tls encrypts the traffic between a client in A and a server in B."""

import dataclasses
import functools
import pathlib
import re
import shlex

from comparison import programs, wireguard
from hosts import run
from jvms import Jvms

UNDERLAY = {"A": "192.168.39.1", "B": "192.168.39.2"}
TUNNEL = {"A": "10.81.0.1", "B": "10.81.0.2"}
PEERS = ("sidecars", "tls", "wireguard-go")
AGENTS = {"agent": "OpenSSL", "agent-ipsec-mb": "ipsec-mb", "agent-jdk": "JDK", "before": "OpenSSL"}  # their cipher engines
IPSEC_MB = ("libIPSec_MB.so.1", "libIPSec_MB.so.2")
FASTER_LIBRARIES = {"ipsec-mb": (), "OpenSSL": IPSEC_MB, "JDK": (*IPSEC_MB, "libcrypto.so.3", "libcrypto.so.4")}


@dataclasses.dataclass(frozen=True)
class Pair:
    jdk: str
    server: str  # the name or address that the client connects to
    server_flags: list[str]
    client_flags: list[str]


class Transports(Jvms):
    def prepare(self, way: str, index: int, port: int, jar: str) -> Pair:
        """Starts whatever a way needs besides its JVMs. The server listens on the port, and may use the next one too."""
        if way == "tls":
            flags = [f"-Dlab.keystore={self.key_store}"]
            return Pair(self.jdk, UNDERLAY["B"], flags, flags)
        if way == "sidecars":
            self.start_sidecars(port, port + 2)
            return Pair(self.jdk, "127.0.0.1", [], [])
        if way == "wireguard-go":
            self.start_wireguard()
            return Pair(self.jdk, TUNNEL["B"], [], [])
        server, client = 10 + 2 * index, 11 + 2 * index
        for host, number in (("B", server), ("A", client)):
            self.inside(host, "ip", "address", "add", f"192.168.39.{number}/24", "dev", "ul0")
        return Pair(self.restricted_jdk(way), f"{way}-server", self.agent(f"{way}-server", server, None, jar),
                    self.agent(f"{way}-client", client, f"192.168.39.{server}", jar))

    def describe(self, way: str, pair: Pair) -> str:
        """Names the JDK of a running pair, and the engine that its node reports."""
        java = "Java " + run(f"{pair.jdk}/bin/java", "--version").split()[1]
        if way not in AGENTS:
            return java
        status = run(f"{self.jdk}/bin/java", "-XX:TieredStopAtLevel=1", "-jar", self.jar, "status",
                     "--control", str(next(self.directory.glob(f"**/{way}-client.sock"))), check=False)
        engine = re.search(rf"^\s*cipher\W+({AGENTS[way]} [\d.]+)", status, re.MULTILINE)
        if not engine or "UDP_GRO" not in status:
            raise RuntimeError(f"{way}: expected the engine {AGENTS[way]} and the native socket, but the status is: {status}")
        return f"{java}, {engine[1]}"

    def restricted_jdk(self, way: str) -> str:
        """Returns a directory whose bin/java lacks CAP_NET_ADMIN, as in a container, and cannot load a faster engine."""
        home = programs.BUILT / "jdks" / way
        java = home / "bin/java"
        java.parent.mkdir(parents=True, exist_ok=True)
        for library in FASTER_LIBRARIES[AGENTS[way]]:
            (home / library).touch()  # The dynamic linker gives up at an empty file.
        java.write_text(f'#!/bin/sh\nexport LD_LIBRARY_PATH={shlex.quote(str(home))}${{LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}}\n'
                        f'exec setpriv --bounding-set -net_admin {shlex.quote(self.jdk)}/bin/java "$@"\n')
        java.chmod(0o755)
        return str(home)

    @functools.cached_property
    def key_store(self) -> pathlib.Path:
        store: pathlib.Path = self.directory / "server.p12"
        run(f"{self.jdk}/bin/keytool", "-genkeypair", "-keyalg", "EC", "-alias", "server", "-dname", "CN=server",
            "-ext", f"san=ip:{UNDERLAY['B']}", "-keystore", str(store), "-storepass", "benchmark")
        return store

    def start_sidecars(self, port: int, tls_port: int) -> None:
        """Runs HAProxy in TCP mode on both hosts, with its default threads and buffers."""
        programs.require("haproxy", "openssl")
        pem = self.directory / "sidecar.pem"
        run("openssl", "pkcs12", "-in", str(self.key_store), "-passin", "pass:benchmark", "-nodes", "-out", str(pem))
        plain = f"127.0.0.1:{port}"
        secure = f"{UNDERLAY['B']}:{tls_port} ssl crt {pem} ca-file {pem} verify required ssl-min-ver TLSv1.3 ciphersuites TLS_AES_128_GCM_SHA256"
        for host, bind, server, listening in (("A", plain, secure, port), ("B", secure, plain, tls_port)):
            config = self.directory / f"haproxy-{host}.cfg"
            config.write_text("global\n maxconn 1000\nlisten sidecar\n mode tcp\n timeout connect 10s\n timeout client 1h\n timeout server 1h\n"
                              f" bind {bind}\n server next {server}\n")
            self.start(host, f"haproxy-{host}.log", "haproxy", "-db", "-f", str(config))
            self.await_("HAProxy listens", functools.partial(self.inside, host, "ss", "-Hltn", f"sport = {listening}"))

    def start_wireguard(self) -> None:
        programs.require("wg")
        devices = wireguard.connect(self, lambda host, *command: self.start(host, f"wireguard-{host}.log", *command), UNDERLAY, TUNNEL)
        for host, device in devices.items():
            self.inside(host, "ip", "address", "add", f"{TUNNEL[host]}/24", "dev", device)
            self.inside(host, "ip", "link", "set", device, "mtu", "1420", "up")
