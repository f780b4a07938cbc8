package io.dunlin.swarm.manage;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.SwarmNetwork;
import java.util.Collections;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the endpoint that prevents the removal of a network. The cluster state knows a node only by its ID, and a
 * container only by the address reservation that was made before Docker revealed its name.
 *
 * @param network the network's name
 */
record NetworkUsers(OverlayNode node, String network) {
    private static final Pattern RESERVATION = Pattern.compile("docker-[0-9a-f]{16}");

    /** Returns the text by which the state machine's rejection refers to an endpoint. */
    static String reference(ClusterState.Attached endpoint) {
        return "endpoint " + endpoint.endpoint() + " of node " + endpoint.node();
    }

    /** Replaces the reference to an endpoint in a rejection with the names that users know, and adds the remedy. */
    String withNames(String rejection, String reference, SwarmNetwork.Attached user) {
        boolean isContainer = RESERVATION.matcher(user.endpoint()).matches();
        String what = isContainer ? container(user) : "endpoint " + user.endpoint();
        return rejection.replace(reference, what + " on node " + user.node())
                + (isContainer ? ": stop or disconnect it first" : ": detach it first");
    }

    /** Only a node that is attached to the network learns the names of its containers. */
    private String container(SwarmNetwork.Attached user) {
        Optional<String> name = node.networks().stream()
                .filter(each -> each.spec().name().equalsIgnoreCase(network))
                .flatMap(each -> namesOf(each, user))
                .findFirst();
        return name.map(each -> "container " + each)
                .orElseGet(() -> user.addresses().isEmpty()
                        ? "a container"
                        : "the container with address " + user.addresses().getFirst());
    }

    private static Stream<String> namesOf(OverlayNetwork network, SwarmNetwork.Attached user) {
        return Stream.concat(
                network.endpoints().stream()
                        .filter(each -> !Collections.disjoint(each.spec().addresses(), user.addresses()))
                        .map(each -> each.spec().name()),
                network.peers().all().stream()
                        .filter(each -> !Collections.disjoint(each.addresses(), user.addresses()))
                        .map(each -> each.name()));
    }
}
