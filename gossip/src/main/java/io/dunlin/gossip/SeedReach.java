package io.dunlin.gossip;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which member is behind each address of one seed. That is the member that advertises the address, or else the
 * last one that has answered there, as behind NAT, a load balancer, a mapped port or a second interface.
 */
final class SeedReach {
    /** IPv4 comes before IPv6. */
    private static final Comparator<InetSocketAddress> LOWEST_FIRST = Comparator.comparing(
            address -> address.getAddress().getAddress(),
            Comparator.<byte[]>comparingInt(bytes -> bytes.length).thenComparing(Arrays::compareUnsigned));

    private final InetSocketAddress given;
    private final MemberTable table;
    private final Roster roster;

    /** The name of the last member at each address, whether or not it is still alive. */
    private final Map<InetSocketAddress, String> members = new HashMap<>();

    private List<InetSocketAddress> addresses;

    SeedReach(InetSocketAddress given, MemberTable table, Roster roster) {
        this.given = given;
        this.table = table;
        this.roster = roster;
        this.addresses = List.of(given);
        resolved(addresses);
    }

    /** Replaces the addresses. An answer to the name itself, as through a proxy, is kept. */
    void resolved(List<InetSocketAddress> found) {
        addresses = found;
        members.keySet().removeIf(address -> !address.equals(given) && !found.contains(address));
        for (NodeState member : table.states()) {
            if (MemberTable.isLive(member)) {
                met(member.address(), member.name());
            }
        }
    }

    /** Notes that a member has an address, or has answered at it. Addresses of other seeds are ignored. */
    void met(InetSocketAddress address, String member) {
        if (addresses.contains(address)) {
            members.put(address, member);
        }
    }

    /** Returns whether no live member is at the seed, or it lists this member and another that has never answered. */
    boolean isSilent() {
        return !silentAddresses().isEmpty();
    }

    /** Returns the addresses that make the seed silent. */
    List<InetSocketAddress> silentAddresses() {
        InetSocketAddress own = lowestOwnAddress();
        if (own != null) {
            // A dual-stack name lists each member once more in the other family, where it need not listen.
            return resolvedAddresses().stream()
                    .filter(address -> address.getAddress().getAddress().length
                            == own.getAddress().getAddress().length)
                    .filter(address -> !members.containsKey(address) && !isOwn(address))
                    .toList();
        }
        return members.keySet().stream().anyMatch(address -> liveMemberAt(address) != null) ? List.of() : addresses;
    }

    /** Returns whether the seed is this member, or a name whose lowest address is this member's. */
    boolean isLedByLocalMember() {
        List<InetSocketAddress> resolved = resolvedAddresses();
        if (resolved.isEmpty()) {
            return isOwn(given);
        }
        InetSocketAddress lowest = resolved.stream().min(LOWEST_FIRST).orElseThrow();
        return isOwn(lowest) || (resolved.size() == 1 && !members.containsKey(lowest) && isOwn(given));
    }

    /** Returns the addresses at which there is another live member. */
    List<InetSocketAddress> peerAddresses() {
        return addresses.stream()
                .filter(address -> liveMemberAt(address) != null && !isOwn(address))
                .toList();
    }

    @Nullable
    NodeState liveMemberAt(InetSocketAddress address) {
        String name = members.get(address);
        NodeState member = name == null ? null : table.get(name);
        if (member == null || !MemberTable.isLive(member)) {
            return null;
        }
        return member;
    }

    private List<InetSocketAddress> resolvedAddresses() {
        return addresses.stream().filter(address -> !address.isUnresolved()).toList();
    }

    private @Nullable InetSocketAddress lowestOwnAddress() {
        return resolvedAddresses().stream()
                .filter(this::isOwn)
                .min(LOWEST_FIRST)
                .orElse(null);
    }

    private boolean isOwn(InetSocketAddress address) {
        String member = members.get(address);
        return member != null ? roster.isSelf(member) : isOwnHostName(address);
    }

    /** Debian resolves a host's own name to 127.0.1.1, where a member that is bound to one interface does not answer. */
    private boolean isOwnHostName(InetSocketAddress address) {
        InetSocketAddress own = Objects.requireNonNull(roster.source().address());
        return given.isUnresolved()
                && !address.isUnresolved()
                && address.getAddress().isLoopbackAddress()
                && address.getPort() == own.getPort()
                && !own.getAddress().isLoopbackAddress()
                && !NodeIds.isStandIn(own);
    }
}
