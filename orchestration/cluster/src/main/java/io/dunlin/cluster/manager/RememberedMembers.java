package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The gossip addresses of a few other members, through which a worker rejoins gossip if it restarts while no manager is running.
 * The file is a list of host and port. One thread updates this object; any thread may read it.
 */
final class RememberedMembers {
    private static final String FILE = "members";
    private static final int MAX_MEMBERS = 8;

    private final WorkerFiles files;
    private final RandomGenerator random;
    private volatile List<InetSocketAddress> members = List.of();

    RememberedMembers(WorkerFiles files, RandomGenerator random) throws IOException {
        this.files = files;
        this.random = random;
        try {
            files.read(FILE).ifPresent(bytes -> members = new ByteReader(bytes).list(EntryPoints::read));
        } catch (MalformedBytesException _) {
            // The managers are seeds too, and the next update writes the file again.
        }
    }

    /** Returns the addresses, unresolved. */
    List<InetSocketAddress> all() {
        return members;
    }

    /** Replaces the members that are gone. Nothing changes while all are live and no place is free, or while none is live. */
    void update(List<InetSocketAddress> live) {
        var candidates =
                new ArrayList<>(live.stream().map(EntryPoints::withoutLookup).toList());
        Collections.shuffle(candidates, random);
        List<InetSocketAddress> next = Stream.concat(members.stream().filter(candidates::contains), candidates.stream())
                .distinct()
                .limit(MAX_MEMBERS)
                .toList();
        if (!next.isEmpty() && !next.equals(members)) {
            members = next;
            files.writeLater(
                    FILE, () -> new ByteWriter().list(next, EntryPoints::write).toBytes());
        }
    }
}
