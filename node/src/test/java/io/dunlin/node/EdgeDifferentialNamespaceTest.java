package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.dunlin.node.EdgeLab.Way;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs each {@link EdgeScenario} through the gateway, the routing mesh and a virtual IP, and expects the result that the
 * kernel's NAT gives. The scenarios run concurrently, because some wait for the kernel's timers.
 */
@Tag("slow")
class EdgeDifferentialNamespaceTest {
    /** The node's results where they differ from the kernel's. ADR 75 has the reasons. */
    private static final Map<String, String> DIFFERENCES = Map.of(
            "GATEWAY SERVER_KEEPS_ALIVE_AND_CLIENT_VANISHES", EdgeScenario.HANGS,
            "MESH CLIENT_KEEPS_ALIVE_AND_SERVER_VANISHES", EdgeScenario.HANGS,
            "MESH CLOSED_TCP_PORT", "fails",
            "MESH CLOSED_UDP_PORT", EdgeScenario.HANGS);

    private EdgeLab lab;
    private int nextPort = EdgeLab.FIRST_PORT;

    @BeforeEach
    void setUp() {
        Hosts.assumePossible("nft", "ping", "sysctl");
        lab = new EdgeLab();
    }

    @AfterEach
    void tearDown() {
        if (lab != null) {
            lab.close();
        }
    }

    private static <T> Future<T> start(Callable<T> action) {
        var result = new FutureTask<>(action);
        Thread.ofPlatform().daemon().start(result);
        return result;
    }

    private Future<String> start(EdgeScenario scenario, String host, Way way, boolean isIpv4) {
        EdgePath path = lab.path(host, way, isIpv4, nextPort++);
        return start(() -> {
            try (path) {
                return scenario.run(path);
            }
        });
    }

    private DynamicTest compare(EdgeScenario scenario, Way way, boolean isIpv4) {
        String name = way + " " + scenario;
        Future<String> linux = start(scenario, EdgeLab.LINUX, way, isIpv4);
        Future<String> node = start(scenario, EdgeLab.NODE, way, isIpv4);
        return dynamicTest(name + (isIpv4 ? " IPv4" : " IPv6"), () -> {
            if (isIpv4 && scenario.needsIcmp()) {
                Hosts.assumeKernelAnswersEcho(); // A kernel that ignores echo requests sends no ICMP errors either.
            }
            String original = linux.get(1, TimeUnit.MINUTES);
            assertThat(original).as("Linux").doesNotContain(EdgeScenario.HANGS).isNotEqualTo(DIFFERENCES.get(name));
            assertThat(node.get(1, TimeUnit.MINUTES)).isEqualTo(DIFFERENCES.getOrDefault(name, original));
        });
    }

    @TestFactory
    List<DynamicTest> programsObserveTheSameAsBehindTheKernelsNat() {
        var tests = new ArrayList<DynamicTest>();
        for (Way way : Way.values()) {
            for (EdgeScenario scenario : EdgeScenario.values()) {
                tests.add(compare(scenario, way, true));
                tests.add(compare(scenario, way, false));
            }
        }
        return tests;
    }

    @TestFactory
    Stream<DynamicTest> hazardsEndAsBehindTheKernelsNat() {
        return Stream.of(EdgeHazard.values())
                .map(hazard -> dynamicTest(hazard.name(), () -> {
                    int port = nextPort;
                    nextPort += 4;
                    // The node keeps the networks apart, because the host would lead the connection into the other one.
                    String expected = hazard == EdgeHazard.THE_HOST_HAS_AN_ENDPOINT_IN_THE_SUBNET
                            ? "is refused"
                            : hazard.expected;

                    assertThat(hazard.run(lab, EdgeLab.LINUX, port)).as("Linux").isEqualTo(hazard.expected);
                    assertThat(hazard.run(lab, EdgeLab.NODE, port + 2)).isEqualTo(expected);
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noIdleClientHangsAfterARestartOfTheNode(boolean isKilled) throws Exception {
        var paths = new ArrayList<EdgePath>();
        var readers = new TreeMap<String, Future<String>>();
        try {
            for (Way way : Way.values()) {
                for (int version : List.of(4, 6)) {
                    paths.add(lab.path(EdgeLab.NODE, way, version == 4, nextPort++));
                    EdgePath.Ends<Socket> ends = paths.getLast().connect();
                    EdgeScenario.greet(ends);
                    readers.put(way + " client IPv" + version, start(() -> EdgeScenario.read(ends.client())));
                    if (way == Way.GATEWAY) { // Backends are probed only after 90 s; see InheritedConnectionsTest.
                        readers.put(way + " server IPv" + version, start(() -> EdgeScenario.read(ends.server())));
                    }
                }
            }
            lab.restartNode(isKilled);
            var results = new TreeMap<String, String>();
            for (Map.Entry<String, Future<String>> reader : readers.entrySet()) {
                results.put(reader.getKey(), reader.getValue().get());
            }
            assertThat(results).doesNotContainValue(EdgeScenario.HANGS);
        } finally {
            for (EdgePath path : paths) {
                path.close();
            }
        }
    }
}
