package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.NodeView;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Everything that a worker knows about where its managers and some other members are, and the files that store it. Thread-safe. */
final class KnownAddresses {
    private static final String MANAGERS = "managers";

    private final AddressBook book;
    private final WorkerFiles files;
    private final EntryPoints entryPoints;
    private final RememberedMembers members;
    private final HostLookups lookups;

    /** Adds the stored addresses of the managers to the book. */
    static KnownAddresses load(AddressBook book, WorkerFiles files, Host host) throws IOException {
        try {
            files.read(MANAGERS).ifPresent(bytes -> book.merge(new ByteReader(bytes)));
        } catch (MalformedBytesException _) {
            // The file is corrupt or from another version. If no manager address is known as a result, the worker
            // reports the error with recovery instructions.
        }
        return new KnownAddresses(book, files, host);
    }

    /** Stores the addresses of a node that has just joined. */
    static KnownAddresses create(AddressBook book, WorkerFiles files, Host host) throws IOException {
        files.write(MANAGERS, book.toBytes());
        return new KnownAddresses(book, files, host);
    }

    private KnownAddresses(AddressBook book, WorkerFiles files, Host host) throws IOException {
        this.book = book;
        this.files = files;
        this.entryPoints = new EntryPoints(files);
        this.members = new RememberedMembers(files, host.random());
        this.lookups = new HostLookups(host);
    }

    /** Groups the addresses by the roles in the node's view. Until it has one, all known managers count as current. */
    ManagerSelector.Addresses grouped(Optional<NodeView> view) {
        List<InetSocketAddress> all = book.all();
        List<InetSocketAddress> current = view.map(known -> known.managers().stream()
                        .flatMap(id -> book.find(id).stream())
                        .distinct()
                        .toList())
                .orElse(all);
        List<InetSocketAddress> others = without(lookups.latest(entryPoints.unresolved()), current);
        return new ManagerSelector.Addresses(current, others, without(without(all, current), others));
    }

    private static List<InetSocketAddress> without(
            Collection<InetSocketAddress> addresses, List<InetSocketAddress> excluded) {
        return addresses.stream()
                .filter(each -> !excluded.contains(each))
                .distinct()
                .toList();
    }

    /** Merges the addresses that a manager has sent. */
    void merge(ByteReader received) {
        book.merge(received);
        files.writeEventually(MANAGERS, book.toBytes());
    }

    /** Records that a manager has been reached directly at another address than it had. */
    void correct(String manager, InetSocketAddress address) {
        book.correct(manager, address.getAddress().getHostAddress(), address.getPort());
        files.writeEventually(MANAGERS, book.toBytes());
    }

    /** Remembers addresses that the user has given, except the managers' own IP addresses. A name may move. */
    void addGiven(Collection<InetSocketAddress> addresses) {
        List<InetSocketAddress> managers = book.all();
        entryPoints.addGiven(addresses.stream()
                .filter(each -> HostLookups.isName(each) || !managers.contains(each))
                .toList());
    }

    /** Remembers the addresses of members that this node has reached, unless they are the managers' own. */
    void addLearned(Collection<InetSocketAddress> addresses) {
        entryPoints.addLearned(without(addresses, book.all()));
    }

    RememberedMembers members() {
        return members;
    }

    List<InetSocketAddress> entryPoints() {
        return entryPoints.unresolved();
    }
}
