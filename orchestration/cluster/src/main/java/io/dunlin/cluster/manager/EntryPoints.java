package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses besides the managers' own at which a node can reach its swarm: a host name, a TLS port, another worker,
 * or a manager behind a forwarded port. They are stored, because a node may reach nothing else after a restart.
 * Thread-safe.
 *
 * <p>The file has two lists of host and port: the addresses that the user gave, and those that the node has learned.
 */
final class EntryPoints {
    private static final String FILE = "entry-points";

    /** The maximum length of each list. */
    private static final int MAX_ADDRESSES = 8;

    private final WorkerFiles files;

    // Written while holding this. The addresses are unresolved, and the most recent one comes first.
    private volatile List<InetSocketAddress> given = List.of();
    private volatile List<InetSocketAddress> learned = List.of();

    EntryPoints(WorkerFiles files) throws IOException {
        this.files = files;
        try {
            files.read(FILE).map(ByteReader::new).ifPresent(in -> {
                given = in.list(EntryPoints::read);
                learned = in.list(EntryPoints::read);
            });
        } catch (MalformedBytesException _) {
            // If no manager responds as a result, the node reports that, and "swarm join" writes the file again.
        }
    }

    static InetSocketAddress read(ByteReader in) {
        return ByteReader.valid(() -> InetSocketAddress.createUnresolved(in.string(), in.int32()));
    }

    /** Returns all addresses without resolving their host names. */
    List<InetSocketAddress> unresolved() {
        return Stream.concat(given.stream(), learned.stream()).distinct().toList();
    }

    synchronized void addGiven(Collection<InetSocketAddress> addresses) {
        store(merge(addresses, given), learned);
    }

    synchronized void addLearned(Collection<InetSocketAddress> addresses) {
        store(given, merge(addresses, learned));
    }

    private static List<InetSocketAddress> merge(Collection<InetSocketAddress> added, List<InetSocketAddress> known) {
        return Stream.concat(added.stream().map(EntryPoints::withoutLookup), known.stream())
                .distinct()
                .limit(MAX_ADDRESSES)
                .toList();
    }

    private void store(List<InetSocketAddress> newGiven, List<InetSocketAddress> newLearned) {
        if (!newGiven.equals(given) || !newLearned.equals(learned)) {
            given = newGiven;
            learned = newLearned;
            files.writeEventually(
                    FILE,
                    new ByteWriter()
                            .list(given, EntryPoints::write)
                            .list(learned, EntryPoints::write)
                            .toBytes());
        }
    }

    static InetSocketAddress withoutLookup(InetSocketAddress address) {
        return InetSocketAddress.createUnresolved(address.getHostString(), address.getPort());
    }

    static void write(ByteWriter out, InetSocketAddress address) {
        out.string(address.getHostString()).int32(address.getPort());
    }
}
