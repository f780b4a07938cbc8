package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Creates swarm hosts on loopback addresses, each with its own directory. */
final class LocalHosts implements AutoCloseable {
    static final int PORT = 2377;

    private final Host host = Host.of(Clock.systemUTC(), new SecureRandom());
    private final Path directory;
    private final String network;
    private final List<Membership> all = new ArrayList<>();

    /**
     * Creates an empty set of hosts.
     *
     * @param network the first three octets of the hosts' addresses, such as 127.78.0
     */
    LocalHosts(Path directory, String network) {
        this.directory = directory;
        this.network = network;
    }

    String at(int hostNumber) {
        return network + "." + hostNumber;
    }

    Membership.Setup setup(String name, int hostNumber) {
        return new Membership.Setup(
                name,
                directory.resolve(name),
                new InetSocketAddress(Address.parse(at(hostNumber)).toInetAddress(), PORT),
                host,
                Duration.ofMinutes(1));
    }

    /** Registers the node to be closed with the others. */
    Membership put(Membership node) {
        all.add(node);
        return node;
    }

    Membership init(String name, int hostNumber) throws IOException {
        return put(Memberships.init(setup(name, hostNumber), at(hostNumber), IpamConfig.defaults(), 4789));
    }

    Membership join(String name, int hostNumber, JoinToken token, Membership other) throws IOException {
        return put(Memberships.join(setup(name, hostNumber), at(hostNumber), token, other.managers()));
    }

    Membership resume(String name, int hostNumber) throws IOException {
        return put(Memberships.resume(setup(name, hostNumber), at(hostNumber)));
    }

    @Override
    public void close() throws IOException {
        for (Membership each : all) {
            each.close();
        }
    }
}
