"""The benchmarks of a run in their order, the figures that each contributes, and all their targets."""

from .figures import Figure, Part, Target

ROUNDS = 5
BRIEFLY = f"--rounds {ROUNDS} --secs 1"


def at_least(limit: float, adr: int) -> Target:
    return Target(limit, False, adr)


def at_most(limit: float, adr: int) -> Target:
    return Target(limit, True, adr)


PARTS = [
    Part("tls", "--rounds 15 --starts 3 --warm-up 480", 13, [
        Figure("Kafka's producer, records/s", "kafka-produce", "agent", "tls", at_least(1, adr=71)),
        Figure("Kafka's consumer, records/s", "kafka-consume", "agent", "tls", at_least(1, adr=71)),
        Figure("gRPC, 32 at a time, calls/s", "grpc", "agent", "tls", at_least(0.95, adr=71)),
        Figure("gRPC, one at a time, calls/s", "grpc-serial", "agent", "tls"),
        Figure("Round trip of 64 bytes on blocking sockets, µs", "round-trip", "agent", "tls", at_most(1.25, adr=71)),
        Figure("Jetty in its first 10 s, requests/s", "jetty-start", "agent", "tls", at_least(0.8, adr=72)),
        Figure("Jetty, requests/s", "jetty", "agent", "tls"),
    ]),
    Part("agent", f"{BRIEFLY} --warm-up 20 --rows start,stream,host-stream,host-connect", 4, [
        Figure("Time before `main`, s", "seconds", "agent", "plain", at_most(1, adr=72), subtracts=True),
        Figure("Resident memory, MB", "memory", "agent", "plain", at_most(80, adr=72), subtracts=True),
        Figure("Size of the jar, MB", "jar", "agent", None, at_most(16, adr=72)),
        Figure("One overlay stream against TUN devices, Gbit/s", "stream", "agent", "device", at_least(1, adr=54)),
        Figure("One host stream, Gbit/s", "host-stream", "agent", "plain", at_least(0.95, adr=43)),
        Figure("New host connections, thousand/s", "host-connect", "agent", "plain", at_least(0.95, adr=43)),
    ]),
    Part("compare", BRIEFLY, 7, [
        Figure("Redis, encrypted, against Docker's VXLAN, requests/s", "redis uncut", "dunlin-encrypted", "docker", at_least(0.9, adr=35)),
        Figure("nginx, likewise, requests/s", "nginx uncut", "dunlin-encrypted", "docker", at_least(0.9, adr=35)),
        Figure("pgbench, likewise, transactions/s", "pgbench uncut", "dunlin-encrypted", "docker", at_least(0.9, adr=35)),
        Figure("One stream over an emulated cable, Gbit/s", "tcp1 wire", "dunlin", "kernel", at_least(0.9, adr=35)),
        Figure("One stream with 1,500-byte packets, Gbit/s", "tcp1 cut", "dunlin", "kernel", at_least(0.7, adr=35)),
        Figure("One stream with all offloads, Gbit/s", "tcp1 uncut", "dunlin", "kernel"),
        Figure("64-byte UDP packets/s", "sendto1 uncut", "dunlin", "kernel"),
        Figure("Round trip of 64 bytes, µs", "rtt1 uncut", "dunlin", "kernel"),
        Figure("One encrypted stream against wireguard-go, Gbit/s", "tcp1 uncut", "dunlin-encrypted", "wireguard-go", at_least(3.2, adr=16)),
        Figure("One relayed stream against Nebula, Gbit/s", "tcp1 uncut", "dunlin-relayed", "nebula-relayed", at_least(4, adr=50)),
        Figure("Resident memory of a node after a stream, MB", "tcp1 uncut memory", "dunlin", None, at_most(90, adr=13)),
        Figure("The same with encryption, against wireguard-go, MB", "tcp1 uncut memory", "dunlin-encrypted", "wireguard-go"),
    ]),
    Part("mesh", f"{BRIEFLY} --warm-up 8 --rows requests,connections,stream,download,latency", 3, [
        Figure("Requests on 64 connections, thousand/s", "requests", "mesh", "haproxy", at_least(1, adr=55)),
        Figure("New connections, thousand/s", "connections", "mesh", "haproxy", at_least(0.8, adr=55)),
        Figure("One upload, Gbit/s", "stream", "mesh", "haproxy", at_least(0.7, adr=55)),
        Figure("One download, Gbit/s", "download", "mesh", "haproxy", at_least(0.7, adr=55)),
        Figure("Latency against a direct overlay connection, µs", "latency", "mesh", "direct", at_most(60, adr=55), subtracts=True),
    ]),
    Part("services", f"{BRIEFLY} --warm-up 4", 1.5, [
        Figure("One stream, Gbit/s", "stream", "vip", "direct", at_least(0.95, adr=21)),
        Figure("New connections, thousand/s", "connections", "vip", "direct", at_least(0.85, adr=21)),
        Figure("The same against HAProxy as a workload", "connections", "vip", "haproxy", at_least(2, adr=21)),
        Figure("The same against HAProxy in the client's namespace", "connections", "vip", "haproxy-client", at_least(2, adr=21)),
    ]),
    Part("sockets", f"{BRIEFLY} --warm-up 20", 4, [
        Figure("One stream, Gbit/s", "stream", "sockets", "device", at_least(0.9, adr=29)),
        Figure("The same against slirp4netns", "stream", "sockets", "slirp4netns", at_least(2, adr=29)),
        Figure("One stream with user-space sockets at both ends, Gbit/s", "stream", "both", "device", at_least(1.4, adr=54)),
        Figure("Round trip of 64 bytes, µs", "answers", "sockets", "device", at_most(1, adr=29)),
        Figure("New connections, thousand/s", "connections", "sockets", "device", at_least(0.8, adr=29)),
    ]),
]
