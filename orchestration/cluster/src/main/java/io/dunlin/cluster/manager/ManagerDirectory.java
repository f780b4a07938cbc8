package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.CorruptLogException;
import io.dunlin.cluster.raft.DiskFiles;
import io.dunlin.cluster.raft.ForceNewCluster;
import io.dunlin.cluster.raft.RaftIdentity;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Validates a manager's data directory before the manager starts. A corrupt file is regenerated from the other files if
 * possible. Otherwise, this class provides recovery instructions for the operator.
 */
final class ManagerDirectory {
    static final String ROOT = "root.pem";
    private static final String CREDENTIALS = "credentials.pem";

    private ManagerDirectory() {}

    /**
     * The result of checking a manager's data directory.
     *
     * @param hasManager false if no manager has ever participated in Raft with these files
     * @param repair a message about a file that was repaired; empty if there was none
     */
    record Checked(boolean hasManager, String repair) {}

    /**
     * Checks the files in the manager's data directory.
     *
     * @param assignments the node's most recent assignments
     * @throws CorruptLogException if the manager must not start, for example because a file cannot be read
     */
    static Checked check(Manager.Setup setup, Optional<Assignments> assignments) throws CorruptLogException {
        if (!Files.exists(setup.directory())) {
            return new Checked(false, "");
        }
        try (var files = new DiskFiles(setup.directory())) {
            Optional<RaftIdentity> identity = Consensus.identity(files);
            if (identity.isEmpty()) {
                return new Checked(false, "");
            }
            int number = identity.get().self().raftId();
            long committed = assignments
                    .filter(each -> each.view().raftId() == number)
                    .map(Assignments::index)
                    .orElse(0L);
            Consensus.verify(files, committed);
            return new Checked(true, checkKeys(files, identity.get(), setup));
        } catch (CorruptLogException e) {
            throw e;
        } catch (IOException e) {
            var unreadable = new CorruptLogException("", "cannot be read: " + e);
            unreadable.initCause(e);
            throw unreadable;
        }
    }

    /**
     * Checks that all of a manager's files except the Raft vote file are intact.
     *
     * @throws RejectedException if another file is corrupt
     */
    static void checkWithoutVote(Manager.Setup setup, Optional<Assignments> assignments) throws IOException {
        try (var files = new DiskFiles(setup.directory())) {
            ForceNewCluster.verify(
                    files,
                    assignments
                            .filter(each -> each.view().managers().size() == 1)
                            .map(Assignments::index)
                            .orElse(1L));
            var _ = readRoot(files);
        } catch (CorruptLogException e) {
            throw new RejectedException("this node cannot recover the swarm, so use another manager or a backup: in "
                    + setup.directory() + ", " + e.getMessage());
        }
    }

    private static RootCa readRoot(DiskFiles files) throws CorruptLogException {
        try {
            return RootCaStore.read(files).active();
        } catch (IOException e) {
            throw new CorruptLogException(ROOT, "is corrupt: " + e.getMessage());
        }
    }

    private static String checkKeys(DiskFiles files, RaftIdentity identity, Manager.Setup setup)
            throws CorruptLogException {
        RootCa root = readRoot(files);
        try {
            var _ = ManagerCredentials.read(files);
            return "";
        } catch (IOException e) {
            reissue(files, root, identity, setup);
            return setup.directory().resolve(CREDENTIALS) + " was corrupt (" + e.getMessage()
                    + "), and the manager has issued itself a new certificate: check this disk";
        }
    }

    /**
     * Replaces a manager's corrupt certificate. Every manager has the root CA's key, so it can issue the certificate
     * itself.
     */
    private static void reissue(DiskFiles files, RootCa root, RaftIdentity identity, Manager.Setup setup)
            throws CorruptLogException {
        Host host = setup.host();
        try {
            // Reuse the key pair from the worker's credentials file, because the other managers identify this node by
            // its public key.
            Path workerCredentials =
                    setup.directory().resolveSibling(Membership.WORKER).resolve(CREDENTIALS);
            KeyPair keys = Credentials.read(Files.readString(workerCredentials)).keys();
            X509Certificate certificate = root.sign(
                    Keys.signingRequest(keys),
                    new Subject(identity.swarm(), identity.self().node(), Role.MANAGER),
                    host.clock().instant(),
                    RootCa.DEFAULT_NODE_VALIDITY,
                    host.random());
            Credentials own = Credentials.of(keys, certificate.getEncoded(), List.of(root.certificatePem()));
            files.replace(CREDENTIALS, own.toPem().getBytes(StandardCharsets.US_ASCII));
        } catch (IOException | GeneralSecurityException e) {
            throw new CorruptLogException(CREDENTIALS, "is corrupt, and cannot be rewritten: " + e.getMessage());
        }
    }

    /** Returns an error message with the path of the corrupt file, the problem and the recovery instructions. */
    static String describe(Path directory, CorruptLogException corruption, NodeView view) {
        String finding = String.valueOf(corruption.getMessage())
                .substring(corruption.file().length());
        return directory.resolve(corruption.file()) + finding + ". " + remedy(corruption, view);
    }

    private static String remedy(CorruptLogException corruption, NodeView view) {
        String name = view.name();
        int managers = view.managers().size();
        if (managers > 2) {
            return "Demote it and promote it again to recover its state from the other managers: \"overlay-node node"
                    + " demote " + name + "\", then \"overlay-node node promote " + name + "\" on one of them";
        }
        if (managers == 2) {
            return "The other manager has no quorum without this one: run \"overlay-node swarm init"
                    + " --force-new-cluster\" there, then \"overlay-node node promote " + name + "\"";
        }
        if (corruption.isVoteFile()) {
            return "It is the only manager, so run \"overlay-node swarm init --force-new-cluster\" on this node to recover"
                    + " from its Raft log";
        }
        return "It is the only manager, so restore a backup: \"overlay-node swarm leave --force\", then"
                + " \"overlay-node swarm restore FILE\"";
    }
}
