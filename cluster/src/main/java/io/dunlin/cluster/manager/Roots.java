package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.RootAuthority;
import io.dunlin.cluster.identity.Seal;
import io.dunlin.cluster.raft.ManagerFiles;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.NodeKeys;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The root CAs whose private keys a manager holds: the active one, and its successor during a {@link RootRotation}.
 * Both are stored in one file. This class also follows rotations that were started before format level 6, whose next
 * key is stored encrypted in the cluster state. Thread-safe.
 */
final class Roots {
    private static final String FILE = "root.pem";

    private final ManagerFiles files;

    // All guarded by this.
    private RootAuthority inUse;
    private boolean isStored = true;
    private Optional<RootAuthority> unsealed = Optional.empty();
    private List<String> trusted = List.of();
    private String nextRoot = "";
    private NodeKeys nodeKeys = NodeKeys.NONE;
    private Duration certificateLife = RootAuthority.OF_NODE;

    private Roots(ManagerFiles files, RootAuthority inUse) {
        this.files = files;
        this.inUse = inUse;
    }

    /** Stores the root CA of a new manager. */
    static Roots keep(ManagerFiles files, RootAuthority first) throws IOException, GeneralSecurityException {
        files.replace(FILE, first.toPem().getBytes(StandardCharsets.US_ASCII));
        return new Roots(files, first);
    }

    /** Loads the root CAs from a manager's files. */
    static Roots read(ManagerFiles files) throws IOException {
        byte[] bytes = files.read(FILE).orElseThrow(() -> new IOException(FILE + " is missing"));
        return new Roots(files, RootAuthority.read(new String(bytes, StandardCharsets.US_ASCII)));
    }

    /** Updates the root CAs from the cluster state. Retired root CAs that reappear during log replay are ignored. */
    synchronized void update(ClusterState state) {
        certificateLife = state.certificateLife();
        nodeKeys = state.nodeKeys();
        nextRoot = state.nextRoot();
        List<String> now = state.roots();
        if (now.equals(trusted) || now.isEmpty()) {
            return;
        }
        if (!inUse.isOf(now.getFirst())) {
            Optional<RootAuthority> next = successor(now.getFirst()).or(() -> unseal(state, now.getFirst()));
            if (next.isEmpty()) {
                return;
            }
            complete(next.get());
        }
        trusted = now;
        unsealed = now.size() > 1 ? unseal(state, now.getLast()) : Optional.empty();
    }

    private Optional<RootAuthority> unseal(ClusterState state, String root) {
        try {
            return Optional.of(inUse.open(root, state.sealedKey(root)));
        } catch (IOException | GeneralSecurityException e) {
            // The key is not in the state, or that root CA is not the successor of the active one.
            return Optional.empty();
        }
    }

    /** Adds the next root CA with its private key. */
    synchronized void hold(RootAuthority next) {
        inUse = inUse.withSuccessor(next);
        isStored = false;
    }

    synchronized void dropUnproposedSuccessor() {
        if (isAheadOfState()) {
            inUse = inUse.withoutSuccessor();
            isStored = false;
        }
    }

    /** Replaces the active root CA with the next one. */
    synchronized void complete(RootAuthority next) {
        inUse = next;
        trusted = List.of(next.certificatePem());
        unsealed = Optional.empty();
        isStored = false;
        try {
            store();
        } catch (IOException | GeneralSecurityException e) {
            // RootRotation retries the write and reports the failure.
        }
    }

    /**
     * Writes the file if it is out of date. Changes take effect before they are stored, so that a full disk does not
     * delay them.
     */
    synchronized void store() throws IOException, GeneralSecurityException {
        if (!isStored) {
            files.replace(FILE, inUse.toPem().getBytes(StandardCharsets.US_ASCII));
            isStored = true;
        }
    }

    /** Returns the root CA that issues the managers' certificates, with its successor if this manager holds one. */
    synchronized RootAuthority inUse() {
        return inUse;
    }

    /** Returns the next root CA with its key, if this manager holds one with the given certificate. */
    synchronized Optional<RootAuthority> successor(String certificate) {
        return inUse.successor().filter(next -> next.isOf(certificate));
    }

    /**
     * Returns whether the file records a rotation that the state does not, because the log has not been replayed that
     * far.
     */
    synchronized boolean isAheadOfState() {
        return inUse.successor().isPresent() && successor(nextRoot).isEmpty();
    }

    private Optional<RootAuthority> next() {
        return trusted.size() > 1 ? unsealed.or(() -> successor(trusted.getLast())) : Optional.empty();
    }

    /** Returns the root CA that issues new node certificates. */
    synchronized RootAuthority newest() throws IOException {
        return trusted.size() > 1
                ? next().orElseThrow(() -> new IOException("this manager does not have the new root CA's key yet"))
                : inUse;
    }

    /** Returns the join token of a role. During a rotation its secret is already derived from the next root CA. */
    synchronized JoinToken token(Role role, int turns) throws IOException, GeneralSecurityException {
        return trusted.size() > 1 && unsealed.isEmpty()
                ? newest().interimToken(inUse, role, turns)
                : inUse.token(role, turns);
    }

    synchronized NodeKeys nodeKeys() {
        return nodeKeys;
    }

    /** Returns the validity period of new certificates. */
    synchronized Duration certificateLife() {
        return certificateLife;
    }

    /**
     * Returns the ciphers for the key of the secrets, by root CA certificate. A root CA that is being rotated out has
     * none.
     */
    synchronized Map<String, Seal> secretsSeals() throws GeneralSecurityException {
        var seals = new HashMap<String, Seal>();
        if (trusted.size() <= 1 || unsealed.isPresent()) {
            seals.put(inUse.certificatePem(), inUse.secretsSeal());
        }
        Optional<RootAuthority> next = next();
        if (next.isPresent()) {
            seals.put(next.get().certificatePem(), next.get().secretsSeal());
        }
        return seals;
    }

    /**
     * Returns the gossip keys, the primary key first. Nodes receive the keys of the next root CA before it becomes
     * active.
     */
    synchronized List<byte[]> gossipKeys(int removals) throws GeneralSecurityException {
        var keys = new ArrayList<>(inUse.gossipKeys(removals));
        Optional<RootAuthority> next = next();
        if (next.isPresent()) {
            keys.addAll(next.get().gossipKeys(removals));
        }
        return keys;
    }
}
