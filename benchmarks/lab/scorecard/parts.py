"""The benchmarks of a run in their order, and the figures that each contributes."""

from .figures import Figure, Part

ROUNDS = 5
BRIEFLY = f"--rounds {ROUNDS} --secs 1"
LOADS = {"stream": "One stream, Gbit/s", "streams": "Eight streams, Gbit/s",
         "kafka-produce": "Kafka's producer, records/s", "kafka-consume": "Kafka's consumer, records/s",
         "grpc": "gRPC, 32 at a time, calls/s", "grpc-serial": "gRPC, one at a time, calls/s", "jetty": "Jetty, requests/s",
         "jetty-start": "Jetty's first 10 s", "round-trip": "Round trip of 64 bytes, µs", "beside-stream": "Its p99 beside a stream"}
LIMITS = {"stream": ("Time in the kernel", 96), "kafka-consume": ("One fetch at a time", 71),
          "grpc": ("Context switches in gRPC", 71), "round-trip": ("Two system calls for each read", 71)}
NEIGHBORS = {"flood": "floods to another host", "flood-outside": "floods through the gateway", "flood-back": "floods from another host",
             "requests": "1,000 busy connections", "downloads": "100 downloads"}

PARTS = [
    Part("tls", f"--path pods --rounds 11 --starts 3 --warm-up 600 --rows {','.join(LOADS)}", 20, {
        "sidecars": [Figure(label, row, "agent", "sidecars", *LIMITS.get(row, ("", 0))) for row, label in LOADS.items()],
        "tls": [Figure(label, row, "agent", "tls") for row, label in LOADS.items()],
        "wireguard-go": [Figure(label, row, "agent", "wireguard-go") for row, label in LOADS.items()],
        "engines": [
            Figure("With ipsec-mb, Gbit/s", "stream", "agent-ipsec-mb", "agent"),
            Figure("With the JDK's cipher", "stream", "agent-jdk", "agent"),
        ],
    }),
    Part("start", f"--rounds {ROUNDS} --tuned", 6, {"start": [
        Figure("Time before `main`, s", "main", "agent", "plain", "Loading and compiling classes", 72, subtracts=True),
        Figure("The same with 200 members, against 10", "main", "large", "agent", "Reading every member's state", 80),
        Figure("The JVM's CPU time until then, likewise", "cpu", "large", "agent"),
        Figure("Spring Boot's first response, s", "spring", "agent", "plain"),
        Figure("The same with the agent and only C1", "spring", "agent-c1", "plain"),
        Figure("The same with an AOT cache on both sides", "spring", "agent-aot", "plain-aot"),
        Figure("Resident memory, MB", "memory", "agent", "plain", subtracts=True),
    ]}),
    Part("agent", f"{BRIEFLY} --warm-up 10 --rows jar,stream,host-stream,host-connect", 2, {"agent": [
        Figure("Size of the jar, MB", "jar", "agent", None),
        Figure("One overlay stream against TUN devices, Gbit/s", "stream", "agent", "device"),
        Figure("One host stream, Gbit/s", "host-stream", "agent", "plain"),
        Figure("New host connections, thousand/s", "host-connect", "agent", "plain", "Not profiled"),
    ]}),
    Part("compare", BRIEFLY, 7, {"compare": [
        Figure("Redis, encrypted, against Docker's VXLAN, requests/s", "redis uncut", "dunlin-encrypted", "docker", "System calls and wake-ups of TUN devices", 35),
        Figure("nginx, likewise, requests/s", "nginx uncut", "dunlin-encrypted", "docker", "System calls and wake-ups of TUN devices", 35),
        Figure("nginx on three hosts behind a virtual IP, requests/s", "nginx uncut", "dunlin-balanced", "docker-balanced"),
        Figure("pgbench, encrypted, against Docker's VXLAN, transactions/s", "pgbench uncut", "dunlin-encrypted", "docker", "System calls and wake-ups of TUN devices", 35),
        Figure("One stream over an emulated cable, Gbit/s", "tcp1 wire", "dunlin", "kernel", "System calls and wake-ups of TUN devices", 35),
        Figure("One stream with 1,500-byte packets, Gbit/s", "tcp1 cut", "dunlin", "kernel", "System calls and wake-ups of TUN devices", 35),
        Figure("One stream with all offloads, Gbit/s", "tcp1 uncut", "dunlin", "kernel", "The kernel never segments here"),
        Figure("64-byte UDP packets/s", "sendto1 uncut", "dunlin", "kernel"),
        Figure("Round trip of 64 bytes, µs", "rtt1 uncut", "dunlin", "kernel", "A wake-up on each node", 35),
        Figure("One encrypted stream against wireguard-go, Gbit/s", "tcp1 uncut", "dunlin-encrypted", "wireguard-go", "Time in the kernel", 16),
        Figure("One relayed stream against Nebula, Gbit/s", "tcp1 uncut", "dunlin-relayed", "nebula-relayed"),
        Figure("Resident memory of a node after a stream, MB", "tcp1 uncut memory", "dunlin", None, "The JVM and its compilers", 13),
        Figure("The same with encryption, against wireguard-go, MB", "tcp1 uncut memory", "dunlin-encrypted", "wireguard-go"),
    ]}),
    Part("mesh", f"{BRIEFLY} --warm-up 8 --rows requests,connections,stream,download,latency", 3, {"mesh": [
        Figure("Requests on 64 connections, thousand/s", "requests", "mesh", "haproxy", "A system call for each response", 55),
        Figure("New connections, thousand/s", "connections", "mesh", "haproxy"),
        Figure("One upload, Gbit/s", "stream", "mesh", "haproxy"),
        Figure("One download, Gbit/s", "download", "mesh", "haproxy"),
        Figure("Latency against a direct overlay connection, µs", "latency", "mesh", "direct", subtracts=True),
    ]}),
    Part("services", f"{BRIEFLY} --warm-up 4", 1.5, {"services": [
        Figure("One stream, Gbit/s", "stream", "vip", "direct"),
        Figure("New connections, thousand/s", "connections", "vip", "direct", "Time in the kernel", 21),
        Figure("The same against HAProxy as a workload", "connections", "vip", "haproxy", "Time in the kernel", 21),
        Figure("The same against HAProxy in the client's namespace", "connections", "vip", "haproxy-client", "Time in the kernel", 21),
    ]}),
    Part("sockets", f"{BRIEFLY} --warm-up 20", 4, {"sockets": [
        Figure("One stream, Gbit/s", "stream", "sockets", "device"),
        Figure("The same against slirp4netns", "stream", "sockets", "slirp4netns"),
        Figure("One stream with user-space sockets at both ends, Gbit/s", "stream", "both", "device"),
        Figure("Round trip of 64 bytes, µs", "answers", "sockets", "device"),
        Figure("New connections, thousand/s", "connections", "sockets", "device"),
    ]}),
    Part("library", "--rounds 7 --warm-up 40", 20, {"library": [
        Figure("Calls from 400 virtual threads, thousand/s", "virtual", "default", "tls"),
        Figure("Netty with 1,000 connections", "netty", "default", "tls"),
        Figure("The same through the NIO selector", "selector", "default", "tls"),
        Figure("gRPC, 32 at a time, against mTLS", "grpc", "default", "tls"),
        Figure("16 platform threads", "requests", "default", "tls", "Wake-ups of the callers", 144),
        Figure("The same with native access", "requests", "native", "tls"),
        Figure("The same beside four busy processes", "busy", "default", "tls"),
        Figure("The same 8 to 11 s after the first call", "young", "default", "tls"),
        Figure("One thread", "serial", "default", "tls"),
        Figure("UDP calls, against unencrypted sockets", "udp", "default", "tls"),
        Figure("New connections", "connections", "default", "tls"),
        Figure("One stream, Gbit/s", "stream", "default", "tls"),
        Figure("The same with native access", "stream", "native", "tls"),
        Figure("A call beside a stream, µs", "beside median", "default", "tls"),
        Figure("Its p99", "beside p99", "default", "tls"),
    ]}),
    Part("tenants", "--warm-up 6", 8, {
        "sandboxes": [
            Figure("Requests from one sandbox, thousand/s", "one sandbox", "dunlin", "docker"),
            Figure("Requests from 200 sandboxes, thousand/s", "sandboxes", "dunlin", "docker", "A system call for each packet and device", 129),
        ],
        "neighbors": [Figure(f"{kind.capitalize()} beside {label}, ms", f"{row} {kind}", "dunlin", "outside")
                      for row, label in NEIGHBORS.items() for kind in ("call", "lookup", "download")],
    }),
    Part("gateway", "--rows download,udp,upload,neighbor --warm-up 6", 3, {"gateway": [
        Figure("One download, Gbit/s", "download", "dunlin", "pasta"),
        Figure("UDP requests, thousand/s", "udp", "dunlin", "pasta", "Twice pasta's time in user space"),
        Figure("One upload against the kernel's NAT, Gbit/s", "upload", "dunlin", "nat"),
        Figure("Calls/s beside another network's 4,000 busy connections, likewise", "neighbor", "dunlin", "nat", "Turns between networks", 126),
    ]}),
    Part("short-commands", "--warm-up 1", 2, {"short-commands": [
        Figure(f"{label}{how}, ms", row, launcher, None)
        for launcher, how in (("checkout", ""), ("package", ", packaged"))
        for row, label in (("status", "`status`"), ("start", "A start until the first connection"), ("cni", "CNI's `ADD`"))
    ]}),
    Part("start-library", "--rounds 7", 2, {"start-library": [
        Figure("Without flags, ms", "start time", "default", "tls", "Loading classes and linking lambdas", 145),
        Figure("With an AOT cache", "start time", "default-aot", "tls"),
        Figure("With one on both sides", "start time", "default-aot", "tls-aot"),
    ]}),
]
