package io.dunlin.interop.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.ReleasedJars;
import io.dunlin.interop.lab.UnderlayCapture;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts five JVMs without a disk through faults and deployments, while all of them call three services. */
@Tag("slow")
class FleetNamespaceTest {
    private static final List<String> SERVICES = List.of("api", "web", "db", "web", "api");

    @RegisterExtension
    final Lab lab = new Lab();

    private final List<Host> hosts = new ArrayList<>();
    private final List<Pod> running = new ArrayList<>();
    private final List<Child> all = new ArrayList<>();
    private String subnet = "";
    private @Nullable ReleasedJars release;
    private int checks;

    private enum Kind {
        AGENT,
        LIBRARY,
        RELEASED_AGENT,
        RELEASED_LIBRARY
    }

    private record Pod(String name, String service, Host host, Child process) {}

    @BeforeEach
    void createHosts() {
        for (int i = 0; i <= SERVICES.size(); i++) {
            hosts.add(lab.namespaceHost("h" + i));
        }
    }

    @Test
    void aStormInATinySubnetHealsWithoutAWrongAnswer() throws Exception {
        subnet = "10.119.0.0/28";
        Lab.assumeNamespaces("nft");
        hosts.forEach(this::cutOff);
        for (String service : SERVICES) {
            start(service, mixed());
        }
        running.forEach(pod -> pod.process().awaitLine("ready"));
        hosts.forEach(this::reconnect);
        awaitAllCalls("five founders");

        Pod paused = running.get(1);
        signal("STOP", paused);
        running.get(0).process().awaitLine("peers failed: " + paused.name());
        Pod crashed = running.remove(2);
        crashed.process().kill();
        start(crashed.service(), mixed()).process().awaitLine("ready");
        signal("CONT", paused);
        awaitAllCalls("a pause and a crash");

        Pod isolated = running.getLast();
        cutOff(isolated.host());
        isolated.process().awaitLine("peers failed");
        for (Pod old : List.copyOf(running.subList(0, running.size() - 1))) {
            replace(old);
        }
        reconnect(isolated.host());
        awaitAllCalls("a deployment during a partition");
        replace(isolated);
        awaitAllCalls("the replacement of all");

        assertThat(all).as("the conflicts").anyMatch(child -> child.output().contains(" moves to "));
    }

    @ParameterizedTest
    @ValueSource(strings = "newest")
    void aClusterOfAReleaseIsReplacedOneJvmAtATimeWithoutAFailedCallOrClearText(ReleasedJars jars) throws Exception {
        release = jars;
        var capture = UnderlayCapture.betweenHosts(lab, hosts.getFirst(), Set.of(Replica.PORT));
        for (String service : SERVICES) {
            start(service, mixed() == Kind.AGENT ? Kind.RELEASED_AGENT : Kind.RELEASED_LIBRARY)
                    .process()
                    .awaitLine("ready");
        }
        awaitAllCalls("the start");
        List<String> beforeAllServicesExisted = failedCalls();
        assertThat(beforeAllServicesExisted).as("the control").isNotEmpty();

        for (Pod old : List.copyOf(running)) {
            replace(old);
            awaitAllCalls("replacing " + old.name());
        }

        assertThat(failedCalls()).isEqualTo(beforeAllServicesExisted);
        capture.assertOnlyEncrypted((long) checks * SERVICES.size() * UnderlayCapture.MARKER.length());
    }

    private List<String> failedCalls() {
        return all.stream()
                .flatMap(child -> child.output().lines())
                .filter(line -> line.startsWith(Replica.FAILED))
                .toList();
    }

    private Kind mixed() {
        return all.size() % 2 == 0 ? Kind.AGENT : Kind.LIBRARY;
    }

    private void replace(Pod old) throws Exception {
        start(old.service(), mixed()).process().awaitLine("ready");
        old.process().closeInput();
        old.process().awaitSuccess();
        running.remove(old);
    }

    /** Waits until each JVM has reached every backend that the rules allow it. */
    private void awaitAllCalls(String event) {
        String tag = "check-" + ++checks;
        long begin = System.nanoTime();
        for (Pod client : running) {
            client.process()
                    .send(running.stream()
                            .filter(server -> !server.service().equals("db")
                                    || client.service().equals("api"))
                            .map(Pod::name)
                            .collect(Collectors.joining(" ", tag + " ", "")));
        }
        running.forEach(client -> client.process().awaitLine(tag + " done"));
        System.out.println("all calls work " + (System.nanoTime() - begin) / 1_000_000 + " ms after " + event);
        all.forEach(child -> assertThat(child.output()).doesNotContain("VIOLATION"));
    }

    private Pod start(String service, Kind kind) throws Exception {
        Host host = hosts.stream()
                .filter(each -> running.stream().noneMatch(pod -> pod.host().equals(each)))
                .findFirst()
                .orElseThrow();
        String name = service + "-" + all.size();
        String key = host.write("key-" + name, StartFailureTest.KEY).toString();
        List<String> seeds = hosts.stream().map(Host::address).toList();
        String options = "name=" + name + ",log=info,wait=90s,service=" + service + ",key-file=" + key
                + ",join=" + String.join(",join=", seeds)
                + (subnet.isEmpty() ? "" : ",subnet=" + subnet)
                + (service.equals("db") ? ",allow-from=api" : "");
        Jvm jvm = switch (kind) {
            case AGENT ->
                host.java(classPath(kind), Replica.class.getName(), name).agent(options);
            case RELEASED_AGENT ->
                host.java(classPath(kind), Replica.class.getName(), name)
                        .options("-javaagent:"
                                + lab.readableCopy(
                                        Objects.requireNonNull(release).agent()) + "=encrypted," + options);
            case LIBRARY, RELEASED_LIBRARY ->
                host.java(
                                classPath(kind),
                                Replica.class.getName(),
                                Stream.concat(Stream.of(name, key, subnet), seeds.stream())
                                        .toArray(String[]::new))
                        .options("--enable-native-access=ALL-UNNAMED");
        };
        jvm.options("-D" + Replica.STEADY + "=" + (release != null));
        var pod = new Pod(name, service, host, jvm.label(name).start());
        running.add(pod);
        all.add(pod.process());
        return pod;
    }

    private List<Path> classPath(Kind kind) throws Exception {
        var entries = new ArrayList<Path>();
        if (kind == Kind.RELEASED_LIBRARY) {
            entries.addAll(Objects.requireNonNull(release).library());
        }
        entries.add(Path.of("../../cli/target/overlay-node.jar"));
        entries.add(Path.of(Replica.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI()));
        return entries;
    }

    private void cutOff(Host host) {
        nft(
                host,
                "table inet cut { chain in { type filter hook input priority 0; iifname != lo drop; }; chain out { type filter hook output priority 0; oifname != lo drop; }; }");
    }

    private void reconnect(Host host) {
        nft(host, "delete table inet cut");
    }

    private void nft(Host host, String command) {
        lab.namespaces().run(host.name(), "nft", command).orFail();
    }

    private static void signal(String name, Pod pod) {
        Program.run(
                        NamespaceLab.SHORT,
                        List.of("kill", "-" + name, Long.toString(pod.process().pid())))
                .orFail();
    }
}
