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
 * Reconciles a node's networks with their {@link DesiredState}. A change affects only the items that differ between the
 * old and the new state. Thread-safe; changes are serialized.
 */
public final class NetworkReconciler {
    private final OverlayNode node;
    private final Upkeep upkeep;
    private final Consumer<String> lines;
    private final Map<String, KeptNetwork> networks = new ConcurrentHashMap<>();
    private volatile DesiredState wanted;

    /** Whether the application opens, uses and closes networks on the node directly. */
    private final boolean isShared;

    /** The networks that are retained even if the file or a command removes them. */
    private final Set<Hold> held = ConcurrentHashMap.newKeySet();

    /** A hold on a network. The user is a name for log lines, such as "Docker". */
    private record Hold(String network, String user) {}

    /**
     * The result of a change.
     *
     * @param begun the progress of each item that is being created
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
     * Joins the networks of the initial state and starts reconciling their items.
     *
     * @throws RejectedStateException if a network or a remote cannot be created; closing the node removes whatever was
     *     created
     */
    public synchronized void start() {
        List<DesiredNetwork> all = wanted.networks();
        open(all);
        all.forEach(network -> kept(network).putUp(network, _ -> true));
    }

    /** Returns the current desired state. */
    public DesiredState wanted() {
        return wanted;
    }

    /** Returns the open network, or empty if it is not in the desired state or is still being created. */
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

    /** Returns the resources that are not up, with their reasons, in the order in which they were added. */
    public List<Upkeep.Waiting> waiting() {
        return upkeep.waiting();
    }

    /** Returns why an item is not up, or empty if it is up or not in the desired state. */
    public Optional<String> waitsFor(Difference.Item item) {
        return Optional.ofNullable(networks.get(item.network())).flatMap(network -> network.waitsFor(item));
    }

    /**
     * Changes the desired state. Blocks until obsolete items are removed; new items are created in the background.
     *
     * @param step derives the new state from the current one
     * @throws RejectedStateException if the new state cannot be applied; the previous state is restored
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
     * Retains a network for workloads that this reconciler does not manage, until {@link #letGo} is called.
     *
     * @param user the name of the network's user, for log lines
     */
    public void hold(String network, String user) {
        held.add(new Hold(network, user));
    }

    /** Releases a hold, so that a later change can remove the network. */
    public void letGo(String network, String user) {
        held.remove(new Hold(network, user));
    }

    /**
     * Adds back the held networks that a change would remove.
     *
     * @param after the result of applying the step to {@code before}
     */
    private DesiredState withHeld(DesiredState before, DesiredState after, UnaryOperator<DesiredState> step) {
        DesiredState whole = after;
        for (DesiredNetwork network : before.networks()) {
            Optional<String> user = after.network(network.name()).isEmpty() ? holder(network) : Optional.empty();
            if (user.isPresent()) {
                // The step's changes to the network's services and ports still apply.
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
     * Applies a command's change, and blocks until each new item has been attempted once.
     *
     * @param back undoes the step if an item fails permanently
     * @throws RejectedStateException if the change is rejected or fails permanently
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
            throw new IOException("the node is shutting down", e);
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

    /**
     * Joins the given networks that the node has not joined yet, in one batch that takes no longer than joining one.
     */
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

    /**
     * Restores the previous state after a partly applied change. A network that cannot be rejoined is dropped from the
     * desired state until the next reload.
     */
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
                lines.accept("network " + network.name() + " cannot be restored: " + e.getMessage());
                KeptNetwork left = networks.remove(network.name());
                if (left != null) {
                    left.close();
                }
            }
        }
        wanted = before.networks(there);
    }
}
