package io.dunlin.compatibility.cluster;

import io.dunlin.compatibility.ChildJvm;
import io.dunlin.compatibility.Loopback;
import io.dunlin.testkit.Frames;
import io.dunlin.testkit.Ipv4Packet;
import io.dunlin.testkit.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;

/** A {@link ClusterNode} in a child process. */
final class RunningNode implements AutoCloseable {
    private static final String ANSWER = "> ";

    /** The time to wait for a packet before it counts as lost, in seconds. */
    private static final int RECEIVE_TIMEOUT_SECONDS = 20;

    private final ChildJvm program;

    private RunningNode(ChildJvm program) {
        this.program = program;
    }

    /**
     * Starts a node, and waits until it has created its endpoint and its service.
     *
     * @param host the host number, which determines the node's address
     * @param seed the number of the host to join, or 0 for none
     * @param state the directory with the gossip key and the state files of all nodes
     */
    static RunningNode start(Collection<Path> classPath, int host, int seed, Path state)
            throws IOException, InterruptedException {
        return start(classPath, "host" + host, host, seed, state);
    }

    /** Starts a node with the given name, which can share the address of a host with other nodes. */
    static RunningNode start(Collection<Path> classPath, String name, int host, int seed, Path state)
            throws IOException, InterruptedException {
        var node = new RunningNode(ChildJvm.start(
                classPath,
                ClusterNode.class.getName(),
                name,
                Loopback.address(host),
                seed == 0 ? "none" : Loopback.address(seed),
                state.toString()));
        try {
            node.program.await(ANSWER + "ready");
            return node;
        } catch (AssertionError | InterruptedException e) {
            node.close();
            throw e;
        }
    }

    String ask(String question) {
        program.writeLine(question);
        try {
            return program.await(ANSWER);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the response to " + question, e);
        }
    }

    /**
     * Returns whether the node sends with a key of at least this epoch, has the given number of peers, and waits for
     * none of them.
     */
    boolean hasRotatedTo(long epoch, int peers) {
        String[] keys = ask("keys").split(" ", -1);
        return Long.parseLong(keys[0]) >= epoch && keys[1].equals(String.valueOf(peers)) && keys[2].equals("[]");
    }

    long epoch() {
        return Long.parseLong(ask("keys").split(" ", -1)[0]);
    }

    /** Sends a packet to another node's endpoint, and returns the sent and received bytes in hexadecimal. */
    Delivery send(RunningNode to, int number) {
        return new Delivery(write(to, number), to.ask("read " + RECEIVE_TIMEOUT_SECONDS));
    }

    /** Sends a packet to another node's endpoint without waiting for it, and returns its bytes in hexadecimal. */
    String write(RunningNode to, int number) {
        String packet = HexFormat.of()
                .formatHex(Ipv4Packet.of(ask("address"), to.ask("address"))
                        .carrying(Transport.udp(number % 65536, 9, Frames.payload(100)))
                        .bytes());
        ask("write " + packet);
        return packet;
    }

    record Delivery(String sent, String received) {}

    /** Makes the node leave the cluster and exit, without waiting for it. */
    void leave() {
        program.endInput();
    }

    /** Kills the node with SIGKILL. */
    void kill() {
        program.close();
    }

    @Override
    public void close() {
        kill();
    }
}
