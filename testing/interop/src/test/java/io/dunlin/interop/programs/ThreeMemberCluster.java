package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.MavenProject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A cluster of {@code programs/clusters} and its client, which know each other only by overlay names. */
final class ThreeMemberCluster {
    /** The payload of the 150 records that the client writes at least. */
    static final long WRITTEN_BYTES = 150 * 500L * MARKER.length();

    private static final List<String> NAMES = List.of("member1", "member2", "member3");

    private final List<Path> classPath = MavenProject.classPath("programs/clusters");
    private final EncryptedNetwork network = new EncryptedNetwork();
    private final List<Jvm> commands = new ArrayList<>();
    private final List<Child> members = new ArrayList<>();
    private final Child client;

    /**
     * Starts the members at the same time, each with all hosts as seeds, and then the client. The last member stays on
     * the JDK of the build.
     *
     * @param product the product's name, as in the names of the classes in {@code programs/clusters}
     * @param hosts the host of each member; a host may be repeated
     */
    ThreeMemberCluster(String product, List<Host> hosts, Host clientHost) {
        Host[] seeds = hosts.stream().distinct().toArray(Host[]::new);
        for (String name : NAMES) {
            Host host = hosts.get(NAMES.indexOf(name));
            commands.add(java(host, product + "Member", name).agent(network.options(name, host, seeds)));
        }
        commands.getLast().on(Jdk.BUILD);
        commands.forEach(command -> members.add(command.start()));
        members.forEach(member -> member.awaitLine("member started"));
        client = java(clientHost, "Client", product.toLowerCase(Locale.ROOT), MARKER)
                .agent(network.options("client", clientHost, seeds))
                .start();
    }

    /**
     * Kills the leader while the client writes, and starts it again with the same command line. Asserts that writes
     * succeed without it, and that it catches up and serves the records, of which no acknowledged one may be lost.
     */
    void assertSurvivesTheLossOfItsLeader() {
        ask("complete");
        ask("write");
        String leader = ask("leader");

        members.get(NAMES.indexOf(leader)).kill();
        ask("write");

        commands.get(NAMES.indexOf(leader)).start().awaitLine("member started");
        ask("complete");
        ask("write");
        assertThat(ask("verify " + leader)).isEqualTo("lost []");
    }

    private Jvm java(Host host, String main, String... arguments) {
        String[] all = Stream.concat(Stream.of(arguments), NAMES.stream()).toArray(String[]::new);
        return host.java(classPath, "com.example.clusters." + main, all).options("-Xmx256m");
    }

    private String ask(String command) {
        client.send(command);
        return client.awaitValue(command.replaceFirst(" .*", "") + ": ");
    }
}
