package io.dunlin.interop.events;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.UnderlayCapture;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What a host on the underlay can get from a {@link Cluster} without its key. */
enum Exposure {
    /** A capture shows what the members send each other. */
    PAYLOAD,

    /** The stranger becomes a member, and calls a service. */
    MEMBERSHIP,

    /** A workload answers the stranger at its host's address. */
    HOST_PORT;

    /** Starts the cluster, and returns what it exposes. */
    static Set<Exposure> of(Lab lab, Cluster cluster) throws Exception {
        Host stranger = lab.namespaceHost("stranger");
        var capture = UnderlayCapture.betweenHosts(lab, stranger, Set.of());
        cluster.start();
        new Observer(cluster).awaitHealth();
        Host member = cluster.first().host();
        // Pods have no cluster that a command could join. Event.WRONG_KEY shows that they refuse a pod with another
        // key.
        boolean hasGossip = cluster.entrance() != Entrance.POD;
        if (hasGossip && cluster.hasKey()) {
            Host guest = lab.namespaceHost("guest");
            String key = guest.write(Member.KEY_FILE, Cluster.KEY).toString();
            assertThat(connect(guest, member, "--key-file=" + key))
                    .as("a guest with the key")
                    .contains(MARKER);
        }

        Set<Exposure> found = EnumSet.noneOf(Exposure.class);
        if (capture.stop().contains(UnderlayCapture.PLAINTEXT)) {
            found.add(PAYLOAD);
        }
        if (hasGossip) {
            String output = connect(stranger, member, "--plaintext");
            if (output.contains(MARKER)) {
                found.add(MEMBERSHIP);
            } else {
                assertThat(output).contains("rejected this node");
            }
        }
        String read = "cat </dev/tcp/" + member.address() + "/" + Workload.PORT;
        if (outputOf(lab.startIn(stranger.name(), "a direct call", List.of("timeout", "10", "bash", "-c", read)))
                .contains(MARKER)) {
            found.add(HOST_PORT);
        }
        return found;
    }

    private static String connect(Host from, Host member, String flag) {
        String target = Cluster.FIRST_SERVICE + ":" + Workload.PORT;
        return outputOf(from.overlayNode("connect", "--join", member.address(), flag, target)
                .start());
    }

    private static String outputOf(Child command) {
        command.closeInput();
        var _ = command.awaitExit();
        return command.output();
    }
}
