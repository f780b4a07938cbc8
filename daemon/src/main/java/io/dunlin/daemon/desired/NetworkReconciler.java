package io.dunlin.daemon.desired;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.upkeep.Upkeep;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A node's networks as they are {@link DesiredState}: when that changes, what sets the old and the new state apart is taken down and put up, and nothing
 * else is touched. Any thread; one change at a time.
 */
public final class NetworkReconciler {
    private final OverlayNode node;
    private final Upkeep upkeep;
    private final Consumer<String> lines;
    private final Map<String, KeptNetwork> networks = new ConcurrentHashMap<>();
    private volatile DesiredState wanted;

    /** Networks that stay whatever a file or a command says. */
    private final Set<Hold> held = ConcurrentHashMap.newKeySet();

    /** @param user for people: "Docker" */
    private record Hold(String network, String user) {}

    /**
     * Something that was changed.
     *
     * @param begun how putting up goes, by thing
     */
    public record Change(Difference difference, Map<Difference.Item, Upkeep.Progress> begun) {}

    /**
     * Those of a node's file. Nothing is done before {@link #start}.
     *
     * @param lines gets one for each change, for people
     */
    public NetworkReconciler(OverlayNode node, NodePlan plan, Upkeep upkeep, Consumer<String> lines) {
        this.node = node;
        this.wanted = new DesiredState(plan);
        this.upkeep = upkeep;
        this.lines = lines;
    }

    /**
     * Makes the node take part in its file's networks, and begins to keep up what is wanted there.
     *
     * @throws BadInput a network or a remote cannot be had. What is there then goes with the node
     */
    public synchronized void start() {
        List<NodePlan.Network> all = wanted.networks();
        open(all);
        all.forEach(network -> kept(network).putUp(network, _ -> true));
    }

    /** Returns the networks that the node is to have now, and what is to be in them. */
    public DesiredState wanted() {
        return wanted;
    }

    /** The network as it is; empty if it is not wanted, or is being made. */
    public Optional<OverlayNetwork> network(String name) {
        return Optional.ofNullable(networks.get(name)).map(KeptNetwork::network);
    }

    /** Lists what is not up, with the reason, in the order in which it was asked for. */
    public List<Upkeep.Waiting> waiting() {
        return upkeep.waiting();
    }

    /** Why an endpoint or a service is not up; empty if it is, or if it is not wanted. */
    public Optional<String> waitsFor(Difference.Item item) {
        return Optional.ofNullable(networks.get(item.network())).flatMap(network -> network.waitsFor(item));
    }

    /**
     * Wants something else from now on. Returns when what is wanted no more is down; what is new is put up meanwhile.
     *
     * @param step makes the new state of the present one
     * @throws BadInput it cannot be, and everything is wanted as before
     */
    public synchronized Change change(UnaryOperator<DesiredState> step) {
        DesiredState before = wanted;
        DesiredState after = withHeld(before, step.apply(before), step);
        var difference = Difference.between(before.networks(), after.networks());
        try {
            takeDown(difference);
            open(after.networks());
            var begun = new LinkedHashMap<Difference.Item, Upkeep.Progress>();
            Set<Difference.Item> up = difference.putUp();
            for (NodePlan.Network network : after.networks()) {
                begun.putAll(kept(network).putUp(network, up::contains));
            }
            wanted = after;
            return new Change(difference, begun);
        } catch (BadInput e) {
            putBack(before, Difference.between(after.networks(), before.networks()));
            throw e;
        }
    }

    /**
     * Keeps a network for workloads that this object does not know, until {@link #letGo}.
     *
     * @param user of the network, for people
     */
    public void hold(String network, String user) {
        held.add(new Hold(network, user));
    }

    /** A network goes again when nobody wants it. */
    public void letGo(String network, String user) {
        held.remove(new Hold(network, user));
    }

    /** @param after what the step makes of {@code before} */
    private DesiredState withHeld(DesiredState before, DesiredState after, UnaryOperator<DesiredState> step) {
        DesiredState whole = after;
        for (NodePlan.Network network : before.networks()) {
            Optional<Hold> user = held.stream()
                    .filter(each -> each.network().equals(network.name()))
                    .findFirst();
            if (user.isPresent() && after.network(network.name()).isEmpty()) {
                // what the step does to its services and ports counts all the same
                NodePlan.Network stays = step.apply(before.staying(network.name()))
                        .network(network.name())
                        .orElse(network.endpoints(List.of()));
                whole = whole.with(stays.place(network.place()));
                lines.accept("network " + network.name() + " stays: "
                        + user.get().user() + " need" + (user.get().user().endsWith("s") ? "" : "s") + " it");
            }
        }
        return whole;
    }

    /**
     * Does what a command asks for. Returns when everything that can be done at once has been done.
     *
     * @param back takes the step back, if waiting cannot mend what is wrong with it
     * @throws BadInput that is so
     */
    public void ask(UnaryOperator<DesiredState> step, UnaryOperator<DesiredState> back) throws IOException {
        try {
            Change change = change(step);
            try {
                Upkeep.await(change.begun().values().stream()
                        .map(Upkeep.Progress::tried)
                        .toList());
            } catch (RuntimeException e) {
                var _ = change(back);
                throw e;
            }
        } catch (BadInput e) {
            throw DesiredState.toCommand(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is ending", e);
        }
    }

    private void takeDown(Difference difference) {
        Set<Difference.Item> gone = difference.takenDown();
        for (Difference.Item item : gone) {
            KeptNetwork left = item.kind() == Difference.Kind.NETWORK ? networks.remove(item.name()) : null;
            if (left != null) {
                left.close();
            }
        }
        networks.values().forEach(network -> network.takeDown(gone));
    }

    /** Takes part in those of the networks that the node does not have yet. That takes no longer than one. */
    private void open(List<NodePlan.Network> some) {
        List<NodePlan.Network> missing = some.stream()
                .filter(network -> !networks.containsKey(network.name()))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        try {
            for (OverlayNetwork network :
                    node.networks(missing.stream().map(NodePlan.Network::spec).toList())) {
                var spec = network.spec();
                networks.put(spec.name(), new KeptNetwork(network, upkeep, lines));
                lines.accept("network " + spec.name() + ": VNI " + spec.vni() + ", " + spec.subnets() + ", MTU "
                        + network.mtu() + (spec.isEncrypted() ? ", encrypted" : "")
                        + (spec.isInternal() ? ", internal" : ""));
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            String message = String.valueOf(e.getMessage());
            String place = missing.stream()
                    .filter(each -> message.startsWith("network \"" + each.name() + "\""))
                    .findFirst()
                    .map(NodePlan.Network::place)
                    .orElse(missing.getFirst().place());
            throw new BadInput(place + message, e);
        }
    }

    private KeptNetwork kept(NodePlan.Network network) {
        return Objects.requireNonNull(networks.get(network.name()), network.name());
    }

    /** Has everything as it was before a change that failed half-way. A network that cannot be had again is wanted no more, and the next reload wants it. */
    private void putBack(DesiredState before, Difference back) {
        takeDown(back);
        Set<Difference.Item> up = back.putUp();
        var there = new ArrayList<NodePlan.Network>();
        for (NodePlan.Network network : before.networks()) {
            try {
                open(List.of(network));
                var _ = kept(network).putUp(network, up::contains);
                there.add(network);
            } catch (BadInput e) {
                lines.accept("network " + network.name() + " cannot be put back: " + e.getMessage());
                KeptNetwork left = networks.remove(network.name());
                if (left != null) {
                    left.close();
                }
            }
        }
        wanted = new DesiredState(before.plan().networks(there));
    }
}
