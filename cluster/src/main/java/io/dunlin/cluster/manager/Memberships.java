package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.manager.Joining.Member;
import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.cluster.raft.ForceNewCluster;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.ipam.IpamConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Collection;

/** How a node comes into a swarm, and goes on in it when its host starts again. */
public final class Memberships {
    private Memberships() {}

    /**
     * Begins a swarm, with this node as its manager.
     *
     * @param advertise the host that others reach it at
     * @param pools where the swarm's networks get subnets from
     * @param dataPathPort the UDP port of nodes that choose none
     * @throws Refused if the pools cannot be
     */
    public static Membership found(Membership.Setup setup, String advertise, IpamConfig pools, int dataPathPort)
            throws IOException {
        return found(setup, advertise, manager -> Manager.found(manager, pools, dataPathPort));
    }

    /**
     * Begins again with a swarm of which a backup is left, on any host. Its other nodes find this one if it has the address of a manager that they know; else they join
     * anew.
     */
    public static Membership restore(Membership.Setup setup, String advertise, Backup backup) throws IOException {
        return found(setup, advertise, manager -> Manager.restore(manager, backup));
    }

    private static Membership found(Membership.Setup setup, String advertise, Start start) throws IOException {
        var book = new AddressBook();
        var listeners = new Listeners();
        boolean wasThere = isThere(setup.directory());
        Manager manager = null;
        try {
            if (!wasThere) {
                removeFiles(setup); // of an attempt that was killed
            }
            manager = start.start(Membership.ofManager(setup, book, advertise));
            Worker worker = Worker.begin(Membership.ofWorker(setup, book, listeners), manager.credentials());
            return new Membership(setup, book, listeners, worker, manager, advertise).start();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            try {
                if (manager != null) {
                    manager.close();
                }
                if (!wasThere) {
                    removeFiles(setup);
                }
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    private static void removeFiles(Membership.Setup setup) throws IOException {
        ManagerDirectory.remove(setup.directory().resolve(Membership.WORKER));
        ManagerDirectory.remove(setup.directory().resolve(Membership.MANAGER));
    }

    /**
     * Joins a swarm.
     *
     * @param managers of which one has to answer
     * @throws Refused if the token does not hold
     * @throws io.dunlin.cluster.identity.Untrusted if who answers there is not of the token's swarm
     */
    public static Membership join(
            Membership.Setup setup, String advertise, JoinToken token, Collection<InetSocketAddress> managers)
            throws IOException {
        var book = new AddressBook();
        var listeners = new Listeners();
        Member member = join(setup, token, managers);
        Worker worker = Worker.begin(Membership.ofWorker(setup, book, listeners), member);
        try {
            Manager manager = member.isManager() ? member.manage(Membership.ofManager(setup, book, advertise)) : null;
            return new Membership(setup, book, listeners, worker, manager, advertise).start();
        } catch (IOException | RuntimeException e) {
            worker.close();
            throw e;
        }
    }

    private static Member join(Membership.Setup setup, JoinToken token, Collection<InetSocketAddress> managers)
            throws IOException {
        KeyPair keys;
        try {
            keys = Keys.make(setup.host().random());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot make a key", e);
        }
        IOException last = new IOException("no manager is named");
        for (InetSocketAddress each : managers) {
            try {
                return Joining.join(
                        token, each, setup.name(), keys, setup.host().clock());
            } catch (Refused e) {
                throw e;
            } catch (IOException e) {
                last = e; // the same keys make it the same node, if it was let in there
            }
        }
        throw last;
    }

    /** Whether a directory has the files of a node that belongs to a swarm. */
    public static boolean isThere(Path directory) throws IOException {
        return Files.exists(directory.resolve(Membership.WORKER))
                && Worker.isThere(directory.resolve(Membership.WORKER));
    }

    /** Goes on where it was. No manager is needed for it. */
    public static Membership resume(Membership.Setup setup, String advertise) throws IOException {
        return resume(setup, advertise, _ -> {});
    }

    /** Goes on as the only manager: the others are lost for good, and workers if they come back. */
    public static Membership resumeAlone(Membership.Setup setup, String advertise) throws IOException {
        Path directory = setup.directory().resolve(Membership.MANAGER);
        if (!Files.exists(directory)) {
            throw new Refused(
                    "this node is no manager of its swarm: only one that is has what it takes to go on with it");
        }
        return resume(setup, advertise, node -> {
            try (var files = new DiskFiles(directory)) {
                var _ = ForceNewCluster.takeOver(files, node);
            }
        });
    }

    /** Starts a manager. */
    private interface Start {
        Manager start(Manager.Setup setup) throws IOException;
    }

    /** Changes a manager's files before it starts. */
    private interface Preparation {
        void run(String node) throws IOException;
    }

    /** The worker comes first, because the manager's log is checked against what the worker has stored. */
    private static Membership resume(Membership.Setup setup, String advertise, Preparation preparation)
            throws IOException {
        var book = new AddressBook();
        var listeners = new Listeners();
        Worker worker = Worker.resume(Membership.ofWorker(setup, book, listeners));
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
