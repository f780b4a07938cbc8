package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetAddress;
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

    String at(int place) {
        return network + "." + place;
    }

    Membership.Setup setup(String name, int place) {
        return new Membership.Setup(
                name,
                directory.resolve(name),
                new InetSocketAddress(InetAddress.ofLiteral(at(place)), PORT),
                host,
                Duration.ofMinutes(1));
    }

    /** Registers the node to be closed with the others. */
    Membership put(Membership node) {
        all.add(node);
        return node;
    }

    Membership found(String name, int place) throws IOException {
        return put(Memberships.init(setup(name, place), at(place), IpamConfig.defaults(), 4789));
    }

    Membership join(String name, int place, JoinToken token, Membership other) throws IOException {
        return put(Memberships.join(setup(name, place), at(place), token, other.managers()));
    }

    Membership resume(String name, int place) throws IOException {
        return put(Memberships.resume(setup(name, place), at(place)));
    }

    @Override
    public void close() throws IOException {
        for (Membership each : all) {
            each.close();
        }
    }
}
