package io.dunlin.interop.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.MavenProject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A JGroups or Hazelcast cluster of {@code programs/clusters}, whose members are told no address and find each other by
 * multicast. Each member is named after its host, which must be a namespace.
 */
final class MulticastCluster {
    /** JGroups sends a message of this length as one multicast datagram, in several IP fragments. */
    private static final int MESSAGE_LENGTH = 20_000;

    private final List<String> names;
    private final List<Child> members = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();

    /**
     * Starts the members one after another, so that each must discover the earlier ones at its first attempt.
     *
     * @param product {@code jgroups} or {@code hazelcast}
     * @param setUp completes a member's command line, for example with the agent
     */
    MulticastCluster(String product, List<Host> hosts, BiFunction<Host, Jvm, Jvm> setUp) {
        List<Path> classPath = MavenProject.classPath("programs/clusters");
        names = hosts.stream().map(Host::name).sorted().toList();
        for (Host host : hosts) {
            Jvm java = host.java(classPath, "com.example.clusters.MulticastMember", product, host.name())
                    .options("-Xmx256m");
            Child member = setUp.apply(host, java).start();
            members.add(member);
            addresses.add(member.awaitValue("member started at "));
        }
    }

    /** Asserts that the members chose overlay addresses, form one cluster, and receive each other's messages. */
    void assertFormsAndDelivers(String addressPrefix) {
        assertThat(addresses).doesNotHaveDuplicates().allMatch(address -> address.startsWith(addressPrefix));
        for (Child member : members) {
            member.send("members " + members.size());
            assertThat(member.awaitValue("members: ")).isEqualTo(names.toString());
        }
        members.forEach(member -> member.send("send " + MESSAGE_LENGTH));
        for (Child member : members) {
            names.forEach(name -> member.awaitLine("received " + MESSAGE_LENGTH + " characters from " + name));
        }
    }

    /** Kills all members. */
    void kill() {
        members.forEach(Child::kill);
    }
}
