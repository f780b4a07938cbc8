package io.dunlin.node.packet.path;

import io.dunlin.vxlan.io.internal.MemoryUnderlay;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Four {@linkplain Member members} on an in-memory underlay. East listens on a free port. */
final class FourMembers implements AutoCloseable {
    private final MemoryUnderlay underlay = new MemoryUnderlay((_, _) -> true);
    private final List<Member> all = new ArrayList<>();

    final Member west = add(1, "192.0.2.1", Member.CLUSTER_PORT);
    final Member relay = add(2, "192.0.2.2", Member.CLUSTER_PORT);
    final Member east = add(3, "192.0.2.3", 46_000);
    final Member fourth = add(4, "192.0.2.4", Member.CLUSTER_PORT);

    /** Adds a member, which may repeat the ID of another at a different address. */
    Member add(int id, String address, int port) {
        try {
            var member = new Member(id, underlay.open(IpAddress.parse(address), port));
            all.add(member);
            return member;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Connects west and east through the relay, by UDP. */
    FourMembers relayed() {
        west.punch(relay).through(relay, east);
        east.punch(relay).through(relay, west);
        return this;
    }

    @Override
    public void close() {
        all.forEach(Member::close);
    }
}
