package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.ipam.IpamConfig;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs managers in this process on loopback, with real files and TLS. */
final class LiveSwarm implements Closeable {
    /** A generous timeout, because leader elections repeat on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    volatile Duration clockOffset = Duration.ZERO;

    /** The clock shared by all hosts. */
    private final Clock clock = ((InstantSource) () -> Instant.now().plus(clockOffset)).withZone(ZoneOffset.UTC);

    private final Host host = Host.of(clock, new SecureRandom());
    private final Path directory;

    /** Each node's address book, which outlives its restarts. */
    private final Map<String, AddressBook> books = new ConcurrentHashMap<>();

    final List<Manager> managers = new CopyOnWriteArrayList<>();
    private final List<Worker> workers = new ArrayList<>();

    LiveSwarm(Path directory) throws IOException {
        this.directory = directory;
        put(Manager.init(setup("m0"), IpamConfig.defaults(), 4789));
    }

    private Manager.Setup setup(String name) {
        return new Manager.Setup(
                name,
                directory.resolve(name),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InetAddress.getLoopbackAddress().getHostAddress(),
                book(name),
                host,
                TIMEOUT);
    }

    private AddressBook book(String name) {
        return books.computeIfAbsent(name, _ -> new AddressBook());
    }

    private Manager put(Manager manager) {
        managers.add(manager);
        return manager;
    }

    Member join(JoinToken token, String name) throws IOException, GeneralSecurityException {
        return JoinClient.join(token, managers.getFirst().address(), name, Keys.generate(host.random()), clock);
    }

    Manager manage(Member member, String name) throws IOException {
        return put(member.startManager(setup(name)));
    }

    /** Stops a manager and keeps its files. */
    void stop(Manager manager) throws IOException {
        managers.remove(manager);
        manager.close();
    }

    Manager resume(String name) throws IOException {
        return put(Manager.resume(setup(name)));
    }

    /** Starts the worker of a node that has joined, with its files in the named subdirectory. */
    Worker worker(Member member, String name) throws IOException {
        return put(Worker.start(worker(name), member));
    }

    Worker resumeWorker(String name) throws IOException {
        return put(Worker.resume(worker(name)));
    }

    private Worker.Setup worker(String name) {
        return new Worker.Setup(directory.resolve(name + "-worker"), book(name), host, TIMEOUT, _ -> {});
    }

    private Worker put(Worker worker) {
        workers.add(worker);
        return worker;
    }

    @Override
    public void close() throws IOException {
        for (Worker worker : workers) {
            worker.close();
        }
        for (Manager manager : managers) {
            manager.close();
        }
    }
}
