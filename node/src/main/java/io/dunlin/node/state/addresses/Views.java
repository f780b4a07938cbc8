package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Addresses;
import io.dunlin.node.state.addresses.AddressMessage.Position;
import io.dunlin.node.state.addresses.AddressMessage.Remembered;
import io.dunlin.node.state.addresses.AddressMessage.State;
import io.dunlin.node.state.addresses.Roster.Peer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest state that each other host has shown of one subnet. A host keeps them also for a subnet that it has not opened,
 * because it must not ask for what another is about to claim. Not thread-safe.
 */
final class Views {
    private final Context context;
    private final Map<String, View> byHost = new TreeMap<>();

    private record View(
            Position position, long at, @Nullable State state, Remembered remembered) {}

    Views(Context context) {
        this.context = context;
    }

    /** Records a message, and returns false if a later one has overtaken it. */
    boolean update(AddressMessage message, Addresses body) {
        View before = byHost.get(message.from());
        if (before != null && before.position().isAfter(message.position())) {
            return false;
        }
        Remembered remembered = message.isAnswer() ? body.remembered() : Remembered.NOTHING;
        byHost.put(message.from(), new View(message.position(), context.now(), body.state(), remembered));
        return true;
    }

    /** Returns whether a host has shown a share, or remembered addresses. */
    boolean isInvolved(Peer peer) {
        View view = byHost.get(peer.name);
        return view != null && (view.state() != null || !view.remembered().equals(Remembered.NOTHING));
    }

    /** Returns the states of the live hosts, by name. */
    Map<String, State> states() {
        return states(-1);
    }

    /** Returns those that have been shown after the given time. */
    Map<String, State> states(long since) {
        var states = new TreeMap<String, State>();
        byHost.forEach((host, view) -> {
            if (view.state() != null && view.at() > since && context.roster().isLive(host)) {
                states.put(host, view.state());
            }
        });
        return states;
    }

    /** Returns what the live hosts have remembered lately. */
    List<Remembered> remembered() {
        return byHost.entrySet().stream()
                .filter(each -> context.roster().isLive(each.getKey()) && isRecent(each.getValue()))
                .map(each -> each.getValue().remembered())
                .toList();
    }

    /** Returns the addresses that any host, even a missing one, may still be claiming. */
    AddressSet claimed() {
        return AddressSet.union(byHost.entrySet().stream()
                .filter(each -> isRecent(each.getValue()) && !context.roster().hasRetired(each.getKey()))
                .map(each -> each.getValue().state())
                .filter(Objects::nonNull)
                .map(State::claim)
                .toList());
    }

    private boolean isRecent(View view) {
        return context.now() - view.at() < AddressTimes.PROPOSAL_RETENTION;
    }

    /** Forgets the old views that no decision needs, and returns whether none is left. */
    boolean expire(boolean hasShare) {
        byHost.entrySet()
                .removeIf(each -> !isRecent(each.getValue())
                        && !(hasShare
                                && each.getValue().state() != null
                                && context.roster().isLive(each.getKey())));
        return byHost.isEmpty();
    }
}
