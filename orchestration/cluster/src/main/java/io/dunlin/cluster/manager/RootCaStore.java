package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.AesGcmCipher;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.raft.ManagerFiles;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeKeys;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores a manager's root CA certificates and private keys in a single file. The file holds the active root CA and,
 * during a {@link RootRotation}, the next root CA. Thread-safe.
 *
 * <p>Legacy rotations, started before state format level 6, are also supported. They store the next root CA's key
 * encrypted in the cluster state.
 */
final class RootCaStore {
    private static final String FILE = "root.pem";

    private final ManagerFiles files;

    // All guarded by this.
    private RootCa active;
    private boolean isStored = true;
    private Optional<RootCa> decryptedNext = Optional.empty();
    private List<String> trusted = List.of();
    private String nextRoot = "";
    private NodeKeys nodeKeys = NodeKeys.NONE;
    private Duration certificateValidity = RootCa.DEFAULT_NODE_VALIDITY;

    private RootCaStore(ManagerFiles files, RootCa active) {
        this.files = files;
        this.active = active;
    }

    /** Stores the root CA of a new manager. */
    static RootCaStore create(ManagerFiles files, RootCa first) throws IOException, GeneralSecurityException {
        files.replace(FILE, first.toPem().getBytes(StandardCharsets.US_ASCII));
        return new RootCaStore(files, first);
    }

    static RootCaStore read(ManagerFiles files) throws IOException {
        byte[] bytes = files.read(FILE).orElseThrow(() -> new IOException(FILE + " is missing"));
        return new RootCaStore(files, RootCa.read(new String(bytes, StandardCharsets.US_ASCII)));
    }

    /** Updates the root CAs from the cluster state. Retired root CAs that reappear during log replay are ignored. */
    synchronized void update(ClusterState state) {
        certificateValidity = state.certificateValidity();
        nodeKeys = state.nodeKeys();
        nextRoot = state.nextRoot();
        List<String> now = state.roots();
        if (now.equals(trusted) || now.isEmpty()) {
            return;
        }
        if (!active.hasCertificate(now.getFirst())) {
            Optional<RootCa> next = successor(now.getFirst()).or(() -> decryptNext(state, now.getFirst()));
            if (next.isEmpty()) {
                return;
            }
            complete(next.get());
        }
        trusted = now;
        decryptedNext = now.size() > 1 ? decryptNext(state, now.getLast()) : Optional.empty();
    }

    private Optional<RootCa> decryptNext(ClusterState state, String root) {
        try {
            return Optional.of(active.decryptNextKey(root, state.encryptedKey(root)));
        } catch (IOException | GeneralSecurityException e) {
            // The encrypted key is not in the cluster state, or the given root CA is not the successor of the active
            // root CA.
            return Optional.empty();
        }
    }

    /** Adds the next root CA with its private key. */
    synchronized void addSuccessor(RootCa next) {
        active = active.withSuccessor(next);
        isStored = false;
    }

    synchronized void dropUnproposedSuccessor() {
        if (isAheadOfState()) {
            active = active.withoutSuccessor();
            isStored = false;
        }
    }

    /** Replaces the active root CA with the next one. */
    synchronized void complete(RootCa next) {
        active = next;
        trusted = List.of(next.certificatePem());
        decryptedNext = Optional.empty();
        isStored = false;
        try {
            store();
        } catch (IOException | GeneralSecurityException e) {
            // RootRotation retries the write and reports the failure.
        }
    }

    /**
     * Writes the root CA file if it is out of date. Changes take effect before they are written, so that a full disk
     * does not delay them.
     */
    synchronized void store() throws IOException, GeneralSecurityException {
        if (!isStored) {
            files.replace(FILE, active.toPem().getBytes(StandardCharsets.US_ASCII));
            isStored = true;
        }
    }

    /**
     * Returns the active root CA, which issues the managers' certificates. It includes the next root CA if this manager
     * has that key.
     */
    synchronized RootCa active() {
        return active;
    }

    /**
     * Returns the next root CA, including its private key, if it matches the given certificate. Otherwise returns
     * empty.
     */
    synchronized Optional<RootCa> successor(String certificate) {
        return active.successor().filter(next -> next.hasCertificate(certificate));
    }

    /**
     * Returns whether the root CA file records a CA rotation that is missing from the cluster state. This can happen
     * while the Raft log is still being replayed.
     */
    synchronized boolean isAheadOfState() {
        return active.successor().isPresent() && successor(nextRoot).isEmpty();
    }

    private Optional<RootCa> next() {
        return trusted.size() > 1 ? decryptedNext.or(() -> successor(trusted.getLast())) : Optional.empty();
    }

    /** Returns the root CA that issues new node certificates. */
    synchronized RootCa newest() throws IOException {
        return trusted.size() > 1
                ? next().orElseThrow(() -> new IOException("this manager does not have the new root CA's key yet"))
                : active;
    }

    /**
     * Returns the join token for a role. During a CA rotation, the token's secret is already derived from the next root
     * CA.
     */
    synchronized JoinToken token(Role role, int rotations) throws IOException, GeneralSecurityException {
        return trusted.size() > 1 && decryptedNext.isEmpty()
                ? newest().interimToken(active, role, rotations)
                : active.token(role, rotations);
    }

    synchronized NodeKeys nodeKeys() {
        return nodeKeys;
    }

    synchronized Duration certificateValidity() {
        return certificateValidity;
    }

    /**
     * Returns the ciphers that wrap the data encryption key for secrets, keyed by root CA certificate. A root CA that
     * is being rotated out is omitted.
     */
    synchronized Map<String, AesGcmCipher> secretsKeyCiphers() throws GeneralSecurityException {
        var ciphers = new HashMap<String, AesGcmCipher>();
        if (trusted.size() <= 1 || decryptedNext.isPresent()) {
            ciphers.put(active.certificatePem(), active.secretsKeyCipher());
        }
        Optional<RootCa> next = next();
        if (next.isPresent()) {
            ciphers.put(next.get().certificatePem(), next.get().secretsKeyCipher());
        }
        return ciphers;
    }

    /**
     * Returns the gossip keys, primary key first. During a CA rotation, the keys derived from the next root CA are
     * included, so that nodes have them before that CA becomes active.
     *
     * <p>Once a node has been removed, each key is followed by its predecessor, which that node knows. When the rotations
     * after the removal are over, a second copy of the key takes that place, so a key's position always tells its role.
     */
    synchronized List<byte[]> gossipKeys(NodeView view) throws GeneralSecurityException {
        var keys = new ArrayList<>(gossipKeys(active, view));
        Optional<RootCa> next = next();
        if (next.isPresent()) {
            keys.addAll(gossipKeys(next.get(), view));
        }
        return keys;
    }

    private static List<byte[]> gossipKeys(RootCa root, NodeView view) throws GeneralSecurityException {
        List<byte[]> keys = root.gossipKeys(view.removals());
        return view.keysDueMillis() == Long.MAX_VALUE ? Collections.nCopies(keys.size(), keys.getFirst()) : keys;
    }
}
