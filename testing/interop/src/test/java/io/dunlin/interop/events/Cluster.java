package io.dunlin.interop.events;

import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Two members of one entrance, each of which is the only backend of a service, and calls the other's. They set no safety option. */
final class Cluster {
    static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";
    static final String FIRST_SERVICE = "web";
    static final String SECOND_SERVICE = "db";

    private static final String NODE_YAML = """
            node: NAME
            dataPath: {address: ADDRESS}
            gossip: {join: [SEEDS], keyFile: cluster.key}
            keys: {ringFile: disk/ring}
            pools: {stateFile: disk/pools}
            networks:
              - name: backend
                vni: 4096
                subnets: [10.1.0.0/24]
                services: [{name: SERVICE}]
                endpoints: [{name: NAME, namespace: "WORKLOAD", service: SERVICE}]
            """;

    private final Lab lab;
    private final Entrance entrance;
    private final List<Member> members = new ArrayList<>();
    private final List<String> seeds = new ArrayList<>();
    private @Nullable Kubernetes kubernetes;
    private Duration skipped = Duration.ZERO;
    private boolean hasKey = true;

    Cluster(Lab lab, Entrance entrance) {
        Lab.assumeNamespaces("gcc", "nft", "prlimit");
        this.lab = lab;
        this.entrance = entrance;
    }

    /** Returns a cluster of agents that have opted out of every protection. */
    static Cluster unprotected(Lab lab) {
        var cluster = new Cluster(lab, Entrance.AGENT);
        cluster.hasKey = false;
        return cluster;
    }

    boolean hasKey() {
        return hasKey;
    }

    /** Starts the members. The first one founds the cluster, and allocates its addresses. */
    void start() throws Exception {
        kubernetes = entrance == Entrance.POD ? new Kubernetes(lab) : null;
        members.add(createMember("one"));
        members.add(createMember("two"));
        members.forEach(member -> seeds.add(member.host().address()));
        launch(first(), FIRST_SERVICE, SECOND_SERVICE);
        new Observer(this).awaitAnswer(first());
        launch(second(), SECOND_SERVICE, FIRST_SERVICE);
    }

    Entrance entrance() {
        return entrance;
    }

    Member first() {
        return members.getFirst();
    }

    Member second() {
        return members.getLast();
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /** Removes the first host for good. */
    void destroyFirst() {
        members.removeFirst().destroy();
    }

    /** Gives the first service a host with another name and address, and an empty disk. */
    void replaceFirst() throws IOException {
        members.addFirst(createMember("three"));
        launch(first(), FIRST_SERVICE, SECOND_SERVICE);
    }

    /** Makes the members lose all that they receive, or ends that. */
    void partition(boolean isCut) {
        String command = isCut
                ? "table ip cut { chain in { type filter hook input priority 0; iifname != lo drop; }; }"
                : "delete table ip cut";
        members.forEach(member ->
                lab.namespaces().run(member.host().name(), "nft", command).orFail());
    }

    /** Advances the members' clocks. Those of the kernel and of a TUN workload keep the real time. */
    void skip(Duration time) {
        skipped = skipped.plus(time);
        members.forEach(member -> member.shim().setSkipped(skipped));
    }

    private Member createMember(String name) throws IOException {
        Host host = lab.namespaceHost(name);
        var shim = new Shim(lab, host);
        shim.setSkipped(skipped);
        host.write(Member.KEY_FILE, KEY);
        return new Member(lab, entrance, host, shim);
    }

    private void launch(Member member, String service, String target) throws IOException {
        Host host = member.host();
        String join = String.join(",", seeds);
        Jvm jvm = switch (entrance) {
            case NODE, OVERLAY ->
                host.javaWithDunlin(
                        LibraryProgram.class, entrance.name(), host.name(), service, target, host.address(), join);
            case AGENT ->
                host.java(Workload.class, target)
                        .agent("name=" + host.name() + ",network=backend,service=" + service
                                + (hasKey ? ",key-file=" + Member.KEY_FILE : ",plaintext,private=false") + ",state="
                                + Member.DISK + ",join=" + String.join(",join=", seeds));
            case POD -> Objects.requireNonNull(kubernetes).createPod(host, service, target);
            case DAEMON ->
                host.javaWithDunlin(DaemonProgram.class, "run", "--config", "node.yaml")
                        .asRoot();
        };
        jvm.on(Jdk.BUILD).options("-Xmx128m");
        if (entrance == Entrance.DAEMON) {
            launchDaemon(member, jvm, service, target);
        } else {
            member.start(jvm);
        }
    }

    private void launchDaemon(Member member, Jvm daemon, String service, String target) throws IOException {
        Host host = member.host();
        Host workload = lab.workloadHost(host.name() + "-workload");
        Path namespace = lab.namespaces().path(workload.name());
        host.write(
                "node.yaml",
                NODE_YAML
                        .replace("NAME", host.name())
                        .replace("ADDRESS", host.address())
                        .replace("SEEDS", String.join(",", seeds))
                        .replace("SERVICE", service)
                        .replace("WORKLOAD", namespace.toString()));
        member.start(daemon);
        Path resolver = Path.of("/etc/netns").resolve(namespace.getFileName()).resolve("resolv.conf");
        member.addWorkload(workload.java(Workload.class, target).on(Jdk.BUILD), resolver);
    }
}
