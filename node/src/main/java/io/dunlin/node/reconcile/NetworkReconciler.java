package io.dunlin.node.reconcile;

import io.dunlin.node.NetworkSpec;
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

    /** Whether the application opens, uses and closes networks on the node directly. */
    private final boolean isShared;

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
     * Creates the reconciler of a node whose networks nobody else opens or closes. Nothing is applied before {@link #start}.
     *
     * @param lines receives a log line for each change
     */
    public NetworkReconciler(OverlayNode node, DesiredState initial, Upkeep upkeep, Consumer<String> lines) {
        this(node, initial, upkeep, lines, false);
    }

    private NetworkReconciler(
            OverlayNode node, DesiredState initial, Upkeep upkeep, Consumer<String> lines, boolean isShared) {
        this.node = node;
        this.wanted = initial;
        this.upkeep = upkeep;
        this.lines = lines;
        this.isShared = isShared;
    }

    /**
     * Creates the reconciler of an embedded node, whose application may open and close networks at any time. The reconciler adopts those networks before
     * each change, and never closes a network that the application has opened or has endpoints in.
     *
     * @param lines receives a log line for each change
     */
    public static NetworkReconciler shared(OverlayNode node, Upkeep upkeep, Consumer<String> lines) {
        return new NetworkReconciler(
                node, new DesiredState(node.name(), List.of(), DesiredState.Rules.NONE), upkeep, lines, true);
    }

    /**
     * Makes the node take part in its file's networks, and begins to keep up what is wanted there.
     *
     * @throws RejectedStateException a network or a remote cannot be had. What is there then goes with the node
     */
    public synchronized void start() {
        List<DesiredNetwork> all = wanted.networks();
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

    /** Returns the open network of that name, ignoring case. Waits for a change in progress. */
    public synchronized Optional<OverlayNetwork> find(String name) {
        adoptApplicationNetworks();
        return wanted.networks().stream()
                .map(DesiredNetwork::name)
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .flatMap(this::network);
    }

    /**
     * Returns a network for the application, and joins it if necessary. The network stays open until the application closes it.
     *
     * @throws IllegalStateException as {@link OverlayNode#network} does
     */
    public synchronized OverlayNetwork claim(String name) {
        OverlayNetwork network = find(name).orElseGet(() -> node.network(NetworkSpec.named(name)));
        adoptApplicationNetworks();
        wanted = wanted.networks(wanted.networks().stream()
                .map(each -> each.name().equals(network.spec().name()) ? each.origin(Origin.APPLICATION) : each)
                .toList());
        return network;
    }

    /** Removes the networks that the application has closed from the desired state, and adds those that it has opened. */
    private void adoptApplicationNetworks() {
        if (!isShared) {
            return;
        }
        List<OverlayNetwork> open = node.networks();
        var desired = new ArrayList<DesiredNetwork>();
        for (DesiredNetwork network : wanted.networks()) {
            KeptNetwork kept = kept(network);
            if (open.contains(kept.network())) {
                desired.add(network);
            } else {
                networks.remove(network.name());
                kept.removeAll();
            }
        }
        for (OverlayNetwork network : open) {
            String name = network.spec().name();
            if (networks.putIfAbsent(name, new KeptNetwork(network, upkeep, lines)) == null) {
                desired.add(DesiredNetwork.empty(Origin.APPLICATION, NetworkSpec.named(name)));
            }
        }
        wanted = wanted.networks(desired);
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
     * @throws RejectedStateException it cannot be, and everything is wanted as before
     */
    public synchronized Change change(UnaryOperator<DesiredState> step) {
        adoptApplicationNetworks();
        DesiredState before = wanted;
        DesiredState after = withHeld(before, step.apply(before), step);
        var difference = Difference.between(before.networks(), after.networks());
        try {
            takeDown(difference);
            open(after.networks());
            var begun = new LinkedHashMap<Difference.Item, Upkeep.Progress>();
            Set<Difference.Item> up = difference.putUp();
            for (DesiredNetwork network : after.networks()) {
                begun.putAll(kept(network).putUp(network, up::contains));
            }
            wanted = after;
            return new Change(difference, begun);
        } catch (RejectedStateException e) {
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
        for (DesiredNetwork network : before.networks()) {
            Optional<String> user = after.network(network.name()).isEmpty() ? holder(network) : Optional.empty();
            if (user.isPresent()) {
                // what the step does to its services and ports counts all the same
                DesiredNetwork stays = step.apply(before.staying(network.name()))
                        .network(network.name())
                        .orElse(network.endpoints(List.of()));
                whole = whole.with(stays.origin(network.origin()));
                lines.accept("network " + network.name() + " stays: " + user.get() + " need"
                        + (user.get().endsWith("s") ? "" : "s") + " it");
            }
        }
        return whole;
    }

    /** Returns who still uses a network that the desired state would drop. */
    private Optional<String> holder(DesiredNetwork network) {
        return held.stream()
                .filter(each -> each.network().equalsIgnoreCase(network.name()))
                .map(Hold::user)
                .findFirst()
                .or(() -> isShared && kept(network).hasUnknownEndpoints(network)
                        ? Optional.of("the application")
                        : Optional.empty());
    }

    /**
     * Does what a command asks for. Returns when everything that can be done at once has been done.
     *
     * @param back takes the step back, if waiting cannot mend what is wrong with it
     * @throws RejectedStateException that is so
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
        } catch (RejectedStateException e) {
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
    private void open(List<DesiredNetwork> some) {
        List<DesiredNetwork> missing = some.stream()
                .filter(network -> !networks.containsKey(network.name()))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        try {
            for (OverlayNetwork network :
                    node.networks(missing.stream().map(DesiredNetwork::spec).toList())) {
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
                    .map(DesiredNetwork::place)
                    .orElse(missing.getFirst().place());
            throw new RejectedStateException(place + message, e);
        }
    }

    private KeptNetwork kept(DesiredNetwork network) {
        return Objects.requireNonNull(networks.get(network.name()), network.name());
    }

    /** Has everything as it was before a change that failed half-way. A network that cannot be had again is wanted no more, and the next reload wants it. */
    private void putBack(DesiredState before, Difference back) {
        takeDown(back);
        Set<Difference.Item> up = back.putUp();
        var there = new ArrayList<DesiredNetwork>();
        for (DesiredNetwork network : before.networks()) {
            try {
                open(List.of(network));
                var _ = kept(network).putUp(network, up::contains);
                there.add(network);
            } catch (RejectedStateException e) {
                lines.accept("network " + network.name() + " cannot be put back: " + e.getMessage());
                KeptNetwork left = networks.remove(network.name());
                if (left != null) {
                    left.close();
                }
            }
        }
        wanted = before.networks(there);
    }
}
