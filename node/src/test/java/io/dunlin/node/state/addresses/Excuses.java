package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The addresses that two hosts may both own or use, because one has taken them over from the other, or had forgotten it.
 * An excuse concerns only those two hosts, and those to which they pass the addresses. It ends when the two have checked their
 * shares, which is when each has received the other's state. Only the addresses that both use then stay excused, until their
 * conflict is over.
 */
final class Excuses {
    private final World world;
    private final List<Excuse> open = new ArrayList<>();

    private static final class Excuse {
        final SubnetId subnet;
        final Set<String> hosts;

        /** The number of messages that the world had carried when the excuse began. Only later ones count for the check. */
        final long since;

        final Set<String> checked = new HashSet<>();
        AddressSet addresses;

        Excuse(SubnetId subnet, Set<String> hosts, long since, AddressSet addresses) {
            this.subnet = subnet;
            this.hosts = hosts;
            this.since = since;
            this.addresses = addresses;
        }

        boolean concerns(SubnetId id, String one, String other) {
            return subnet.equals(id) && hosts.contains(one) && hosts.contains(other);
        }
    }

    Excuses(World world) {
        this.world = world;
    }

    void add(SubnetId subnet, String one, String other, AddressSet addresses) {
        if (!one.equals(other) && !addresses.isEmpty()) {
            open.stream()
                    .filter(earlier -> earlier.concerns(subnet, one, other))
                    .forEach(earlier -> earlier.addresses = earlier.addresses.minus(addresses));
            open.add(new Excuse(subnet, Set.of(one, other), world.messages, addresses));
        }
    }

    /** Extends a host's excuses to another, to which it transfers addresses or shows a service's virtual IP. */
    void pass(SubnetId subnet, String from, String to, AddressSet addresses) {
        for (Excuse excuse : List.copyOf(open)) {
            if (excuse.subnet.equals(subnet) && excuse.hosts.contains(from)) {
                excuse.hosts.stream()
                        .filter(other -> !other.equals(from))
                        .forEach(other -> add(subnet, to, other, excuse.addresses.intersect(addresses)));
            }
        }
    }

    /** Notes that a host has received another's state of a subnet, in the world's message with the given number. */
    void onState(SubnetId subnet, String from, String to, long message) {
        for (Excuse excuse : open) {
            if (excuse.concerns(subnet, from, to) && message > excuse.since) {
                excuse.checked.add(to);
                if (excuse.checked.equals(excuse.hosts)) {
                    excuse.addresses =
                            excuse.addresses.intersect(used(from, subnet)).intersect(used(to, subnet));
                }
            }
        }
        open.removeIf(excuse -> excuse.addresses.isEmpty());
    }

    private AddressSet used(String host, SubnetId subnet) {
        return AddressSet.union(world.all()
                .filter(each -> each.name.equals(host))
                .flatMap(each -> each.allocator(subnet).stream())
                .map(allocator -> allocator.share().used())
                .toList());
    }

    /** Returns the addresses that two different hosts may both have. */
    AddressSet between(SubnetId subnet, String one, String other) {
        return AddressSet.union(open.stream()
                .filter(excuse -> !one.equals(other) && excuse.concerns(subnet, one, other))
                .map(excuse -> excuse.addresses)
                .toList());
    }
}
