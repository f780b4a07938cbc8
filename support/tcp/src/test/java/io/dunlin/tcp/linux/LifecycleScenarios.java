package io.dunlin.tcp.linux;

import static io.dunlin.tcp.linux.Conditions.roundTrip;
import static io.dunlin.tcp.linux.Trial.PORT;
import static io.dunlin.tcp.linux.Trial.idle;
import static io.dunlin.tcp.linux.Trial.read;
import static io.dunlin.tcp.linux.Trial.start;
import static io.dunlin.tcp.linux.Trial.transfer;
import static io.dunlin.tcp.linux.Trial.write;

import io.dunlin.tcp.linux.Trial.Ends;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import jdk.net.ExtendedSocketOptions;

/** The ways in which a connection begins and ends. */
final class LifecycleScenarios {
    private static final Conditions NEAR = roundTrip(20);

    private LifecycleScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("a closed port", NEAR, trial -> trial.attempt("connect", trial::dial)),
                new Scenario("a multicast or broadcast address", NEAR, LifecycleScenarios::groupAddress),
                new Scenario("lost SYNs", NEAR, LifecycleScenarios::lostSyns),
                new Scenario("a simultaneous open", roundTrip(300), LifecycleScenarios::simultaneousOpen),
                new Scenario("a connection to itself", NEAR, LifecycleScenarios::selfConnect),
                new Scenario("a full backlog", NEAR, LifecycleScenarios::fullBacklog),
                new Scenario("more handshakes than the backlog", roundTrip(300), LifecycleScenarios::manyHandshakes),
                new Scenario("a listener that closes with a backlog", NEAR, LifecycleScenarios::closedListener),
                new Scenario("a port that is reused in TIME-WAIT", NEAR, LifecycleScenarios::reusedPort),
                new Scenario("a close", NEAR, LifecycleScenarios::close),
                new Scenario("a close with unsent data", NEAR, LifecycleScenarios::closeWithUnsentData),
                new Scenario("a close with unread data", NEAR, LifecycleScenarios::closeWithUnreadData),
                new Scenario("a close with a lost FIN", NEAR, LifecycleScenarios::lostFin),
                new Scenario("a simultaneous close", roundTrip(100), LifecycleScenarios::simultaneousClose),
                new Scenario("a half-close", NEAR, LifecycleScenarios::halfClose),
                new Scenario("a shutdown of the input", NEAR, LifecycleScenarios::shutdownInput),
                new Scenario("an abort", NEAR, LifecycleScenarios::abort),
                new Scenario("an abort that a write meets", NEAR, LifecycleScenarios::abortThenWrite),
                new Scenario("an abort after a half-close", NEAR, LifecycleScenarios::abortAfterHalfClose),
                new Scenario("an abort of a blocked writer's peer", NEAR, LifecycleScenarios::abortWhileBlocked),
                new Scenario("an abort with a lost RST", NEAR, LifecycleScenarios::lostReset),
                new Scenario("a lingering close", roundTrip(200), LifecycleScenarios::linger),
                new Scenario("keep-alive with a live peer", NEAR, LifecycleScenarios::livePeer),
                new Scenario("keep-alive with a dead peer", NEAR, trial -> deadPeer(trial, _ -> {})),
                new Scenario("keep-alive after a half-close", NEAR, trial -> deadPeer(trial, Socket::shutdownOutput)),
                new Scenario("keep-alive with data in flight", NEAR, LifecycleScenarios::keepAliveWithData));
    }

    private interface Action {
        void apply(Socket socket) throws IOException;
    }

    /** Records what two reads and two writes on a socket do, with time for the peer to answer in between. */
    private static void probe(Trial trial, Socket socket) throws Exception {
        trial.settle();
        trial.see("available", () -> socket.getInputStream().available());
        trial.see("read", () -> socket.getInputStream().read(new byte[1000]));
        trial.see("read", () -> socket.getInputStream().read(new byte[1000]));
        trial.attempt("write", () -> write(socket, 10));
        trial.settle();
        trial.attempt("write", () -> write(socket, 10));
    }

    private static void reset(Socket socket) throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    // ------------------------------------------------------------------ opening

    private static void groupAddress(Trial trial) throws Exception {
        for (String address : List.of("224.0.0.1", "255.255.255.255")) {
            trial.see("unreachable", () -> {
                try {
                    trial.socket(trial.client, 0).connect(new InetSocketAddress(address, PORT), 1000);
                    return false;
                } catch (SocketException e) { // Dunlin throws a subclass, as docs/reference/sockets.md states.
                    return e.getMessage();
                }
            });
        }
    }

    private static void lostSyns(Trial trial) throws Exception {
        trial.listen(1);
        trial.path.loseNext(3);
        trial.time("connect", trial::dial);
    }

    private static void simultaneousOpen(Trial trial) throws Exception {
        Socket one = trial.socket(trial.client, 5000);
        Socket other = trial.socket(trial.server, 6000);
        trial.time("connect", () -> {
            Future<?> back = start(() -> other.connect(trial.client.at(5000), 5000));
            one.connect(trial.server.at(6000), 5000);
            back.get();
        });
        transfer(one, other, 100);
        transfer(other, one, 100);
    }

    private static void selfConnect(Trial trial) throws Exception {
        Socket socket = trial.socket(trial.client, 5000);
        socket.connect(trial.client.at(5000), 5000);
        transfer(socket, socket, 100);
    }

    private static void fullBacklog(Trial trial) throws Exception {
        trial.listen(2);
        for (int i = 0; i < 4; i++) {
            trial.attempt("connect", () -> trial.socket(trial.client, 0).connect(trial.server.at(PORT), 700));
            trial.settle();
        }
    }

    /** The backlog limits the connections that wait for {@code accept}, but not those that are on their way. */
    private static void manyHandshakes(Trial trial) throws Exception {
        ServerSocket listener = trial.listen(8);
        var clients = new ArrayList<Future<?>>();
        trial.time("connect", () -> {
            for (int i = 0; i < 24; i++) {
                clients.add(start(() -> write(trial.dial(), 10)));
                idle(5);
            }
            for (int i = 0; i < clients.size(); i++) {
                trial.accept(listener);
            }
            for (Future<?> client : clients) {
                client.get();
            }
        });
    }

    private static void closedListener(Trial trial) throws Exception {
        ServerSocket listener = trial.listen(5);
        Socket client = trial.dial();
        trial.settle();
        listener.close();
        probe(trial, client);
    }

    /** The server closes first, after the client has used up more sequence numbers than its clock has advanced. */
    private static void reusedPort(Trial trial) throws Exception {
        ServerSocket listener = trial.listen(5);
        for (int i = 1; i <= 2; i++) {
            Socket client = trial.socket(trial.client, 5000);
            trial.time("connect " + i, () -> client.connect(trial.server.at(PORT), 5000));
            Socket server = trial.accept(listener);
            transfer(client, server, 2_000_000);
            server.close();
            trial.see("read", () -> client.getInputStream().read());
            client.close();
            trial.settle();
        }
    }

    // ------------------------------------------------------------------ closing

    private static void close(Trial trial) throws Exception {
        Ends ends = trial.connect();
        write(ends.client(), 100);
        ends.client().close();
        probe(trial, ends.server());
        trial.see("read", () -> ends.server().getInputStream().read());
    }

    private static void closeWithUnsentData(Trial trial) throws Exception {
        Ends ends = trial.connect();
        Future<?> writer = start(() -> {
            write(ends.client(), 500_000);
            ends.client().close();
        });
        idle(1000);
        trial.time("reads", () -> read(ends.server(), 500_000));
        trial.see("read", () -> ends.server().getInputStream().read());
        writer.get();
    }

    private static void closeWithUnreadData(Trial trial) throws Exception {
        Ends ends = trial.connect();
        write(ends.server(), 100);
        trial.settle();
        write(ends.client(), 100);
        ends.client().close();
        probe(trial, ends.server());
    }

    private static void lostFin(Trial trial) throws Exception {
        Ends ends = trial.connect();
        transfer(ends.client(), ends.server(), 100);
        trial.settle();
        trial.path.loseNext(1);
        ends.client().close();
        trial.time(
                "end",
                () -> trial.see("read", () -> ends.server().getInputStream().read()));
    }

    private static void simultaneousClose(Trial trial) throws Exception {
        Ends ends = trial.connect();
        ends.client().shutdownOutput();
        ends.server().shutdownOutput();
        probe(trial, ends.client());
        probe(trial, ends.server());
    }

    private static void halfClose(Trial trial) throws Exception {
        Ends ends = trial.connect();
        ends.client().shutdownOutput();
        trial.see("read", () -> ends.server().getInputStream().read());
        trial.time("answer", () -> transfer(ends.server(), ends.client(), 1_000_000));
        ends.server().close();
        probe(trial, ends.client());
    }

    private static void shutdownInput(Trial trial) throws Exception {
        Ends ends = trial.connect();
        ends.server().shutdownInput();
        write(ends.client(), 100);
        trial.settle();
        trial.attempt("answer", () -> transfer(ends.server(), ends.client(), 100));
        ends.server().close();
        probe(trial, ends.client());
    }

    private static void abort(Trial trial) throws Exception {
        Ends ends = trial.connect();
        write(ends.client(), 100);
        reset(ends.client());
        probe(trial, ends.server());
    }

    private static void abortThenWrite(Trial trial) throws Exception {
        Ends ends = trial.connect();
        reset(ends.client());
        trial.settle();
        trial.attempt("write", () -> write(ends.server(), 10));
        trial.attempt("write", () -> write(ends.server(), 10));
    }

    private static void abortAfterHalfClose(Trial trial) throws Exception {
        Ends ends = trial.connect();
        write(ends.client(), 100);
        ends.client().shutdownOutput();
        trial.settle();
        reset(ends.client());
        probe(trial, ends.server());
    }

    private static void abortWhileBlocked(Trial trial) throws Exception {
        Ends ends = trial.connect();
        Future<?> abort = start(() -> {
            idle(1000);
            ends.server().close();
        });
        trial.time("blocked", () -> trial.attempt("write", () -> write(ends.client(), 50_000_000)));
        abort.get();
    }

    private static void lostReset(Trial trial) throws Exception {
        Ends ends = trial.connect();
        trial.settle();
        trial.path.loseNext(1);
        reset(ends.client());
        trial.settle();
        trial.attempt("write", () -> write(ends.server(), 10));
        probe(trial, ends.server());
    }

    private static void linger(Trial trial) throws Exception {
        Ends ends = trial.connect();
        ends.client().setSoLinger(true, 5);
        write(ends.client(), 100);
        trial.time("close", ends.client()::close);
        trial.see("available", () -> ends.server().getInputStream().available());
    }

    // ------------------------------------------------------------------ keep-alive

    /** Makes a socket give up after three seconds of silence. */
    private static void keepAlive(Socket socket) throws IOException {
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 2);
        socket.setKeepAlive(true);
        socket.setSoTimeout(5000);
    }

    private static void livePeer(Trial trial) throws Exception {
        Ends ends = trial.connect();
        keepAlive(ends.client());
        idle(4000);
        trial.attempt("request", () -> transfer(ends.client(), ends.server(), 100));
    }

    private static void deadPeer(Trial trial, Action before) throws Exception {
        Ends ends = trial.connect();
        keepAlive(ends.client());
        before.apply(ends.client());
        trial.settle();
        trial.path.cut(true);
        trial.time(
                "blocked",
                () -> trial.see("read", () -> ends.client().getInputStream().read()));
    }

    /** Retransmissions take the place of the probes, so an outage that would end an idle connection is survived. */
    private static void keepAliveWithData(Trial trial) throws Exception {
        Ends ends = trial.connect();
        keepAlive(ends.client());
        trial.path.cut(true);
        write(ends.client(), 100);
        trial.see("read", () -> ends.client().getInputStream().read());
    }
}
