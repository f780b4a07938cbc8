package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** Runs a manager in a separate process, so that a test can kill it. */
final class ManagerProgram {
    static final int PORT = 2377;

    private ManagerProgram() {}

    /**
     * Runs until the process is killed or the test exits.
     *
     * @param args the state directory, the manager's address, and optionally a join token and another manager's
     *     address. Without these, the manager initializes a swarm or resumes from its stored state
     */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        var setup = new Membership.Setup(
                args[1],
                directory,
                new InetSocketAddress(Address.parse(args[1]).toInetAddress(), PORT),
                Host.of(Clock.systemUTC(), new SecureRandom()),
                Duration.ofMinutes(1));
        Membership node = start(setup, args);
        await(() -> node.manager()
                .filter(manager -> manager.quorum().voting().stream()
                        .anyMatch(peer -> peer.node().equals(node.node())))
                .isPresent());
        System.out.println(
                "manages " + node.requireManager().token(Role.MANAGER).format());
        System.in.transferTo(OutputStream.nullOutputStream()); // returns when the test exits
    }

    private static Membership start(Membership.Setup setup, String[] args) throws IOException {
        if (Files.exists(setup.directory()) && Memberships.exists(setup.directory())) {
            return Memberships.resume(setup, args[1]);
        }
        if (args.length == 2) {
            return Memberships.init(setup, args[1], IpamConfig.defaults(), 4789);
        }
        var other = new InetSocketAddress(Address.parse(args[3]).toInetAddress(), PORT);
        return Memberships.join(setup, args[1], JoinToken.parse(args[2]), List.of(other));
    }
}
