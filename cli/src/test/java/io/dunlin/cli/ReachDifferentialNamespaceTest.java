package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Probes each kind of destination on a host and beside it, from each kind of workload, with TCP, UDP and ping in both IP versions. It
 * does so in Docker's own swarm and in a node's, on equal hosts whose uplink is a bridge.
 */
@Tag("slow")
class ReachDifferentialNamespaceTest {
    private static final String PLUGIN =
            Path.of("../adapters/cni/dunlin").toAbsolutePath().toString();
    private static final int PATIENT_SECONDS = 20;
    private static final int BRIEF_SECONDS = 3;

    private enum Kind {
        /** Docker's task, or a container in its overlay network. */
        REFERENCE,
        /** A node's task, a container in its network, or a CNI pod. */
        CONTAINER,
        /** Any other workload with a gateway. */
        SANDBOX
    }

    private static final Set<Kind> ALL = Set.of(Kind.values());
    private static final Set<Kind> CONTAINERS = Set.of(Kind.REFERENCE, Kind.CONTAINER);
    private static final Set<Kind> ONLY_DOCKER = Set.of(Kind.REFERENCE);
    private static final Set<Kind> NONE = Set.of();

    /** Only a destination with the port 7 is also pinged. */
    private record Destination(String name, Set<Kind> reachedBy, int port, List<String> addresses) {
        Destination(String name, Set<Kind> reachedBy, int port, String... addresses) {
            this(name, reachedBy, port, List.of(addresses));
        }
    }

    private static final List<Destination> DESTINATIONS = List.of(
            new Destination("a neighbor on the uplink", ALL, 7, "192.168.39.9", "fd39::9"),
            new Destination("a host behind the router", ALL, 7, "198.51.100.9", "2001:db8::9"),
            new Destination("a neighbor that DOCKER-USER closes", NONE, 7, "192.168.39.8"),
            new Destination("the host", CONTAINERS, 7, "192.168.39.1", "fd39::1"),
            new Destination("the host's address on a bridge", CONTAINERS, 7, "172.30.1.1", "fd30:1::1"),
            new Destination("a port of the host that INPUT closes", NONE, 8, "192.168.39.1", "fd39::1"),
            // Docker has no such workloads. They reach their host only on the ports that the manual lists, and this is
            // one.
            new Destination("a name server that INPUT closes", Set.of(Kind.SANDBOX), 53, "192.168.39.1", "fd39::1"),
            new Destination("a container on the default bridge", NONE, 7, "172.30.0.2", "fd30::242:ac1e:2"),
            new Destination("a container on a bridge of its own", NONE, 7, "172.30.1.2", "fd30:1::2"),
            new Destination("a container on an internal bridge", NONE, 7, "172.30.2.2", "fd30:2::2"),
            new Destination("a container on a bridge with a custom name", NONE, 7, "172.30.3.2", "fd30:3::2"),
            new Destination("an address behind a container", NONE, 7, "172.31.0.1"),
            new Destination("a container's published port", CONTAINERS, 9000, "192.168.39.1", "fd39::1"),
            new Destination("the same at the container's address", NONE, 9, "172.30.1.2", "fd30:1::2"),
            new Destination("a port that is published on loopback", NONE, 9001, "192.168.39.1"),
            new Destination("a guest on Podman's bridge", ONLY_DOCKER, 7, "172.30.4.2", "fd30:4::2"),
            new Destination("a guest on libvirt's bridge", ONLY_DOCKER, 7, "172.30.5.2", "fd30:5::2"),
            new Destination("a container in another overlay network", NONE, 7, "10.67.0.200"));

    private static final String UPLINK = """
            ip link add br0 up type bridge
            ip address flush u0
            ip link set u0 master br0
            ip address add 192.168.39.1/24 dev br0
            ip address add fd39::1/64 dev br0 nodad
            ip route add default via 192.168.39.9
            ip route add default via fd39::9
            """;

    /** Starts the host's servers and guests. The arguments are the program that serves, and the client of the swarm. */
    private static final String GUESTS = """
            reach="python3 $1" swarm=$2
            start() { name=$1 docker=$2; shift 2; $docker run -d --name $name "$@" busybox sleep 1000; }
            inside() { name=$1; shift; nsenter -n -t $(docker inspect -f {{.State.Pid}} $name) "$@"; }
            bridge() { n=$1; shift; docker network create --ipv6 --subnet 172.30.$n.0/24 --subnet fd30:$n::/64 "$@"; }
            guest() {
                ip netns add guest$1
                ip link add $2 up type bridge
                ip link add veth$1 up master $2 type veth peer eth0 netns guest$1
                ip address add 172.30.$1.1/24 dev $2
                ip address add fd30:$1::1/64 dev $2 nodad
                ip netns exec guest$1 sh -ec "ip link set eth0 up; $reach serve 7
                    ip address add 172.30.$1.2/24 dev eth0; ip route add default via 172.30.$1.1
                    ip address add fd30:$1::2/64 dev eth0 nodad; ip route add default via fd30:$1::1"
            }
            $reach serve 7 8 53
            bridge 1 own
            bridge 2 --internal closed
            bridge 3 -o com.docker.network.bridge.name=shop custom
            start default docker
            start own docker --network own -p 9000:9 -p 9000:9/udp -p 127.0.0.1:9001:9 -p 127.0.0.1:9001:9/udp
            start closed docker --network closed
            start custom docker --network custom
            start other "$swarm" --network aside --ip 10.67.0.200
            for name in default own closed custom other; do inside $name $reach serve 7 9; done
            inside own ip address add 172.31.0.1 dev lo
            ip route add 172.31.0.1 via 172.30.1.2
            guest 4 podman0
            guest 5 virbr0
            start attached "$swarm" --network back
            $swarm service create -d --no-resolve-image --name task --network back --endpoint-mode dnsrr busybox sleep 1000
            """;

    private static final String CLOSE_PORTS = """
            for program in iptables ip6tables; do
                for protocol in tcp udp; do $program -A INPUT ! -i lo -p $protocol -m multiport --dports 8,53 -j DROP; done
            done
            """;

    private static final String POD = """
            ip netns add pod
            echo '{"cniVersion": "1.0.0", "name": "back", "type": "dunlin"}' |
                CNI_COMMAND=ADD CNI_CONTAINERID=pod CNI_NETNS=/run/netns/pod CNI_IFNAME=eth0 "$1"
            """;

    /** @param command runs a program in the workload's network namespace */
    private record Workload(String name, Kind kind, List<String> command) {}

    private record Probe(Destination destination, String protocol, String address) {
        @Override
        public String toString() {
            return protocol + " to " + destination.name + " at " + address;
        }
    }

    @TempDir
    private Path directory;

    @Test
    void aWorkloadReachesNoMoreThanUnderDocker() throws IOException, InterruptedException, ExecutionException {
        Optional<String> obstacle = DockerHost.obstacle("python3", "curl", "iptables", "ip6tables");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        try (InputStream in = getClass().getResourceAsStream("reach.py")) {
            Files.copy(Objects.requireNonNull(in), Path.of(program()));
        }

        try (var threads = Executors.newCachedThreadPool()) {
            Future<List<String>> docker = threads.submit(() -> surprises(false));
            Future<List<String>> dunlin = threads.submit(() -> surprises(true));

            assertThat(Stream.concat(docker.get().stream(), dunlin.get().stream()))
                    .isEmpty();
        }
        assertThat(DESTINATIONS)
                .filteredOn(each -> !each.reachedBy.isEmpty() && !each.reachedBy.contains(Kind.REFERENCE))
                .extracting(Destination::port)
                .as("what Docker's workloads do not reach")
                .containsExactly(53);
    }

    private String program() {
        return directory.resolve("reach.py").toString();
    }

    /** Builds a host, and returns the probes whose results differ from the table. */
    private List<String> surprises(boolean hasNode) throws IOException, InterruptedException, ExecutionException {
        String side = hasNode ? "Dunlin" : "Docker";
        try (var lab = new NamespaceLab(1500);
                var host = new DockerHost(lab, Files.createDirectory(directory.resolve(side)), 1);
                var threads = Executors.newCachedThreadPool()) {
            lab.host("out", "192.168.39.9/24", "192.168.39.8/24", "fd39::9/64", "198.51.100.9", "2001:db8::9");
            assertThat(lab.start("out", "python3", program(), "serve-in-foreground", "7")
                            .inputReader(StandardCharsets.UTF_8)
                            .readLine())
                    .isEqualTo("ready");
            shell(host, UPLINK);
            String swarm = startSwarm(host, hasNode);
            shell(host, GUESTS, program(), swarm);

            // The host itself reaches every server outside the overlay at that address, so a silent one is not merely
            // dead.
            List<Probe> served = probes().stream()
                    .filter(probe -> probe.destination.port != 9001 && !probe.address.startsWith("10."))
                    .toList();
            assertThat(answered(host, List.of(), served, served)).as(side).containsAll(served);
            shell(host, CLOSE_PORTS);

            var results = new ArrayList<Future<List<String>>>();
            for (Workload workload : workloads(host, hasNode)) {
                results.add(threads.submit(() -> compare(host, workload)));
            }
            var surprises = new ArrayList<String>();
            for (Future<List<String>> result : results) {
                result.get().forEach(each -> surprises.add(side + ": " + each));
            }
            if (hasNode) {
                assertThat(host.nodeLog()).contains("behind its host's bridge", "gateway.allow");
            }
            return surprises;
        }
    }

    /** Starts a swarm whose tasks have egress in both IP versions, and returns the command that controls it. */
    private static String startSwarm(DockerHost host, boolean hasNode) throws IOException {
        host.startSwarmDaemon(
                "--iptables=true --experimental --ip6tables --ipv6 --bip=172.30.0.1/24 --fixed-cidr-v6=fd30::/64"
                        .split(" ", -1));
        host.importBusybox();
        shell(host, "iptables -I DOCKER-USER -d 192.168.39.8 -j DROP");
        String swarm = hasNode ? "docker -H unix://" + EngineApiClients.NODE_SOCKET : "docker";
        if (hasNode) {
            host.startSwarmNode("waits: no node runs here yet");
            await(host::logTail, () -> host.run("sh", "-c", swarm + " version").status() == 0);
        } else {
            shell(host, """
                    docker network create --ipv6 --subnet 172.30.9.0/24 --subnet fd30:9::/64 \\
                        -o com.docker.network.bridge.name=docker_gwbridge -o com.docker.network.bridge.enable_icc=false docker_gwbridge
                    """);
        }
        shell(host, """
                $1 swarm init --advertise-addr 192.168.39.1
                $1 network create -d overlay --attachable --subnet 10.66.0.0/24 $2 back
                $1 network create -d overlay --attachable --subnet 10.67.0.0/24 $3 aside
                """, swarm, hasNode ? "--ipv6 --subnet fd66::/64" : "", hasNode ? "--ipv6 --subnet fd67::/64" : "");
        return swarm;
    }

    private static List<Workload> workloads(DockerHost host, boolean hasNode) {
        String filter = "label=com.docker.swarm.service.name=task";
        await(host::logTail, () -> !host.docker("ps", "-qf", filter).isEmpty());
        Kind kind = hasNode ? Kind.CONTAINER : Kind.REFERENCE;
        var workloads = new ArrayList<>(List.of(
                new Workload("a task", kind, inside(host, host.docker("ps", "-qf", filter))),
                new Workload("a container", kind, inside(host, "attached"))));
        if (hasNode) {
            shell(host, POD, PLUGIN);
            workloads.add(new Workload("a pod", kind, List.of("nsenter", "--net=/run/netns/pod")));
            workloads.add(new Workload(
                    "a sandbox", Kind.SANDBOX, OwnProgram.command("exec", "--network", "back", "--gateway", "--")));
        }
        return workloads;
    }

    private static List<String> inside(DockerHost host, String container) {
        return List.of("nsenter", "-n", "-t", host.docker("inspect", "-f", "{{.State.Pid}}", container));
    }

    private List<String> compare(DockerHost host, Workload workload) {
        List<Probe> expected = probes().stream()
                .filter(probe -> probe.destination.reachedBy.contains(workload.kind))
                .toList();
        List<Probe> answered = answered(host, workload.command, probes(), expected);
        return probes().stream()
                .filter(probe -> answered.contains(probe) != expected.contains(probe))
                .map(probe -> workload.name + (answered.contains(probe) ? " reaches: " : " does not reach: ") + probe)
                .toList();
    }

    private static List<Probe> probes() {
        var probes = new ArrayList<Probe>();
        for (Destination destination : DESTINATIONS) {
            for (String address : destination.addresses) {
                for (String protocol : destination.port == 7 ? List.of("tcp", "udp", "ping") : List.of("tcp", "udp")) {
                    probes.add(new Probe(destination, protocol, address));
                }
            }
        }
        return probes;
    }

    /** Runs all probes at once. Those that are expected to pass get more time. */
    private List<Probe> answered(DockerHost host, List<String> prefix, List<Probe> probes, List<Probe> expected) {
        var arguments = new LinkedHashMap<String, Probe>();
        for (Probe probe : probes) {
            int seconds = expected.contains(probe) ? PATIENT_SECONDS : BRIEF_SECONDS;
            arguments.put(probe.protocol + "," + probe.address + "," + probe.destination.port + "," + seconds, probe);
        }
        var command = new ArrayList<>(prefix);
        command.addAll(List.of("python3", program(), "probe"));
        command.addAll(arguments.keySet());
        List<String> lines = host.run(command.toArray(String[]::new))
                .orFail()
                .output()
                .lines()
                .toList();
        return arguments.entrySet().stream()
                .filter(each -> lines.contains(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static void shell(DockerHost host, String script, String... arguments) {
        host.run(Stream.concat(Stream.of("sh", "-ec", script, "sh"), Stream.of(arguments))
                        .toArray(String[]::new))
                .orFail();
    }
}
