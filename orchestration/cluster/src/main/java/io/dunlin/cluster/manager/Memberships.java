package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.cluster.raft.ForceNewCluster;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.threads.Resources;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates a {@link Membership}: by initializing, joining or restoring a swarm, or by resuming after a restart. */
public final class Memberships {
    private static final String PROBE = "probe";

    /** Enough space for the files that a worker writes when it joins. */
    private static final int PROBE_BYTES = 32 << 10;

    private Memberships() {}

    /**
     * Initializes a swarm with this node as its manager.
     *
     * @param advertise the host at which other nodes reach this one
     * @param pools the address pools from which networks get their subnets
     * @param dataPathPort the default UDP port of the nodes' data path
     * @throws RejectedException if the pools are invalid
     */
    public static Membership init(Membership.Setup setup, String advertise, IpamConfig pools, int dataPathPort)
            throws IOException {
        return init(setup, advertise, manager -> Manager.init(manager, pools, dataPathPort));
    }

    /**
     * Restores a swarm from a backup, on any host. The other nodes reconnect if this host has the address of a manager
     * that they know; otherwise they must join again.
     */
    public static Membership restore(Membership.Setup setup, String advertise, Backup backup) throws IOException {
        return init(setup, advertise, manager -> Manager.restore(manager, backup));
    }

    private static Membership init(Membership.Setup setup, String advertise, Start start) throws IOException {
        var book = new AddressBook();
        var listeners = new Listeners();
        boolean existed = exists(setup.directory());
        try (var undo = new Resources()) {
            if (!existed) {
                Optional<String> obstacle = MembershipFiles.obstacle(setup.directory());
                if (obstacle.isPresent()) {
                    throw new RejectedException(obstacle.get());
                }
                MembershipFiles.delete(setup.directory()); // An earlier attempt may have been killed.
                PrivateFiles.claimDirectory(setup.directory());
                undo.add(() -> MembershipFiles.delete(setup.directory()));
            }
            Manager manager = start.start(Membership.managerSetup(setup, book, advertise));
            undo.add(manager);
            Worker worker = Worker.start(Membership.workerSetup(setup, book, listeners), manager.credentials());
            undo.add(worker);
            Membership started = new Membership(setup, book, listeners, worker, manager, advertise).start();
            undo.release();
            return started;
        }
    }

    /**
     * Joins a swarm.
     *
     * @param managers the addresses of managers or other members, of which one must respond
     * @throws RejectedException if the token is invalid
     * @throws io.dunlin.cluster.identity.UntrustedPeerException if the peer does not belong to the token's swarm
     */
    public static Membership join(
            Membership.Setup setup, String advertise, JoinToken token, Collection<InetSocketAddress> managers)
            throws IOException {
        return join(setup, advertise, token, managers, generateKeys(setup.host()));
    }

    /**
     * Joins a swarm with the given key pair. A caller that retries passes the same key pair each time, so that the node
     * is registered only once even if a manager's response is lost.
     *
     * @throws JoinAbortedException if the failure is local, and must not be retried
     */
    public static Membership join(
            Membership.Setup setup,
            String advertise,
            JoinToken token,
            Collection<InetSocketAddress> managers,
            KeyPair keys)
            throws IOException {
        requireWritable(setup.directory());
        Optional<String> obstacle = MembershipFiles.obstacle(setup.directory());
        if (obstacle.isPresent()) {
            throw new JoinAbortedException(obstacle.get());
        }
        Admitted admitted = requestAdmission(managers, each -> JoinClient.join(token, each, setup, advertise, keys));
        try {
            return start(
                    setup,
                    advertise,
                    admitted,
                    new WorkerFiles(setup.directory().resolve(Membership.WORKER), setup.host()),
                    Optional.empty());
        } catch (IOException e) {
            throw new JoinAbortedException(
                    e.getMessage()
                            + " (a manager has already admitted this node, so \"overlay-node node ls\" lists it)",
                    e);
        }
    }

    /**
     * Joins a swarm as a temporary node, which uses neither the directory nor the listen address of its setup.
     *
     * @see #join(Membership.Setup, String, JoinToken, Collection, KeyPair)
     */
    public static Membership joinTemporarily(
            Membership.Setup setup,
            String advertise,
            Supplier<JoinToken> token,
            Collection<InetSocketAddress> managers,
            KeyPair keys)
            throws IOException {
        Admitted admitted = requestAdmission(
                managers, each -> JoinClient.joinTemporarily(token.get(), each, setup.name(), keys, setup.host()));
        var readmission = new Readmission(token, setup.name(), keys, setup.host());
        return start(setup, advertise, admitted, WorkerFiles.inMemory(setup.host()), Optional.of(readmission));
    }

    /** Generates the key pair that identifies a joining node. */
    public static KeyPair generateKeys(Host host) throws IOException {
        try {
            return Keys.generate(host.random());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot generate a key pair", e);
        }
    }

    /** A node that is admitted but cannot store its certificate would remain in the swarm as a dead member. */
    private static void requireWritable(Path directory) throws JoinAbortedException {
        Path worker = directory.resolve(Membership.WORKER);
        boolean existed = Files.exists(worker);
        try {
            PrivateFiles.claimDirectory(directory);
            try (var files = new DiskFiles(worker)) {
                files.replace(PROBE, List.of(new byte[PROBE_BYTES]).iterator());
                files.remove(PROBE);
            }
            if (!existed) {
                Files.delete(worker);
            }
        } catch (IOException e) {
            String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new JoinAbortedException(
                    "cannot write to the state directory " + directory + ": " + reason
                            + " (joining a swarm needs a writable directory with free space)",
                    e);
        }
    }

    private static Membership start(
            Membership.Setup setup,
            String advertise,
            Admitted admitted,
            WorkerFiles files,
            Optional<Readmission> readmission)
            throws IOException {
        var book = new AddressBook();
        var listeners = new Listeners();
        Member member = admitted.member();
        member.addManagersTo(book);
        Worker worker = Worker.start(
                Membership.workerSetup(setup, book, listeners),
                files,
                member.credentials(),
                admitted.addresses(),
                readmission);
        try (var undo = new Resources()) {
            undo.add(worker);
            Manager manager =
                    member.isManager() ? member.startManager(Membership.managerSetup(setup, book, advertise)) : null;
            var membership = new Membership(setup, book, listeners, worker, manager, advertise);
            undo.add(membership);
            var _ = membership.start();
            undo.release();
            return membership;
        }
    }

    /** A new member, and the addresses that it was given, starting with the one that has admitted it. */
    private record Admitted(Member member, List<InetSocketAddress> addresses) {}

    private static Admitted requestAdmission(Collection<InetSocketAddress> managers, ManagerSelector.Call<Member> join)
            throws IOException {
        IOException last = null;
        for (InetSocketAddress each : HostLookups.expand(managers)) {
            try {
                return new Admitted(
                        join.to(each),
                        Stream.concat(Stream.of(each), managers.stream()).toList());
            } catch (RejectedException | JoinAbortedException e) {
                throw e;
            } catch (IOException e) {
                // Retrying with the next manager is safe: the key pair is the same, so the node gets the same ID even
                // if this manager already admitted it. A manager of another swarm is a permanent failure, so it must
                // not
                // hide a temporary one.
                last = last != null && e instanceof UntrustedPeerException ? last : e;
            }
        }
        throw last == null ? new IOException("no manager address was given") : last;
    }

    /** Returns whether a directory contains the files of a swarm member. */
    public static boolean exists(Path directory) throws IOException {
        return Files.exists(directory.resolve(Membership.WORKER))
                && Worker.exists(directory.resolve(Membership.WORKER));
    }

    /** Resumes a membership from its files. No manager needs to be reachable. */
    public static Membership resume(Membership.Setup setup, String advertise) throws IOException {
        return resume(setup, advertise, _ -> {});
    }

    /**
     * Forces a new cluster with this node as its only manager. Use this when the other managers are permanently lost.
     * If they do reconnect, they become workers.
     */
    public static Membership forceNewCluster(Membership.Setup setup, String advertise) throws IOException {
        Path directory = setup.directory().resolve(Membership.MANAGER);
        if (!MembershipFiles.ofManager(directory).exist()) {
            throw new RejectedException(
                    "this node is not a manager: only a manager has the state that is needed to force a new cluster");
        }
        return resume(setup, advertise, node -> {
            try (var files = new DiskFiles(directory)) {
                var _ = ForceNewCluster.takeOver(files, node);
            }
        });
    }

    private interface Start {
        Manager start(Manager.Setup setup) throws IOException;
    }

    /** A hook that modifies a manager's files before the manager starts. */
    private interface Preparation {
        void run(String node) throws IOException;
    }

    /**
     * Resumes a membership. The worker starts first, because the manager's log is checked against the worker's stored
     * assignments.
     */
    private static Membership resume(Membership.Setup setup, String advertise, Preparation preparation)
            throws IOException {
        var book = new AddressBook();
        var listeners = new Listeners();
        Worker worker = Worker.resume(Membership.workerSetup(setup, book, listeners));
        var membership = new Membership(setup, book, listeners, worker, null, advertise);
        try {
            preparation.run(worker.node());
            membership.resumeManager();
            return membership.start();
        } catch (IOException | RuntimeException e) {
            membership.close();
            throw e;
        }
    }
}
