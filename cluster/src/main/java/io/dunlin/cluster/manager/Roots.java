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
 * The root CAs whose private keys a manager holds: the one in use, and its successor during a {@link RootRotation}. Both
 * are in one file. It also follows rotations that a version before format level 6 began, whose next key is sealed in the
 * state. Thread-safe.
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

    /** Begins to manage with the key of a root. */
    static Roots keep(ManagerFiles files, RootAuthority first) throws IOException, GeneralSecurityException {
        files.replace(FILE, first.toPem().getBytes(StandardCharsets.US_ASCII));
        return new Roots(files, first);
    }

    /** Goes on with the one that a manager's file has. */
    static Roots read(ManagerFiles files) throws IOException {
        byte[] bytes = files.read(FILE).orElseThrow(() -> new IOException(FILE + " is missing"));
        return new Roots(files, RootAuthority.read(new String(bytes, StandardCharsets.US_ASCII)));
    }

    /** Follows the state. Roots that were replaced long ago, which a replayed log names again, are ignored. */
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
            return Optional.empty(); // its key is not in the state, or it is not the successor of the root in use
        }
    }

    /** Adds the key of the next root. */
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

    /** Drops the root in use in favor of the next one. */
    synchronized void complete(RootAuthority next) {
        inUse = next;
        trusted = List.of(next.certificatePem());
        unsealed = Optional.empty();
        isStored = false;
        try {
            store();
        } catch (IOException | GeneralSecurityException e) {
            // RootRotation tries again, and reports it.
        }
    }

    /** Writes the file if it is out of date. Changes take effect before that, so that a full disk delays none. */
    synchronized void store() throws IOException, GeneralSecurityException {
        if (!isStored) {
            files.replace(FILE, inUse.toPem().getBytes(StandardCharsets.US_ASCII));
            isStored = true;
        }
    }

    /** Returns the root that managers' certificates come from, with its successor if this manager holds one. */
    synchronized RootAuthority inUse() {
        return inUse;
    }

    /** Returns the next root with its key, if this manager holds it and it has this certificate. */
    synchronized Optional<RootAuthority> successor(String certificate) {
        return inUse.successor().filter(next -> next.isOf(certificate));
    }

    /** Whether the file knows of a rotation that the state does not: the log has not been replayed that far. */
    synchronized boolean isAheadOfState() {
        return inUse.successor().isPresent() && successor(nextRoot).isEmpty();
    }

    private Optional<RootAuthority> next() {
        return trusted.size() > 1 ? unsealed.or(() -> successor(trusted.getLast())) : Optional.empty();
    }

    /** Returns the root that signs nodes' certificates from now on. */
    synchronized RootAuthority newest() throws IOException {
        return trusted.size() > 1
                ? next().orElseThrow(() -> new IOException("this manager does not have the new root CA's key yet"))
                : inUse;
    }

    /** Returns the join token of a role. During a rotation its secret already comes from the next root. */
    synchronized JoinToken token(Role role, int turns) throws IOException, GeneralSecurityException {
        return trusted.size() > 1 && unsealed.isEmpty()
                ? newest().interimToken(inUse, role, turns)
                : inUse.token(role, turns);
    }

    synchronized NodeKeys nodeKeys() {
        return nodeKeys;
    }

    /** Returns for how long certificates are to hold. */
    synchronized Duration certificateLife() {
        return certificateLife;
    }

    /** Returns the seals for the key of the secrets, by root certificate. A root that is being rotated out has none. */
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

    /** Returns gossip's keys, the one to use first. Nodes know those of the next root before that is in use. */
    synchronized List<byte[]> gossipKeys(int removals) throws GeneralSecurityException {
        var keys = new ArrayList<>(inUse.gossipKeys(removals));
        Optional<RootAuthority> next = next();
        if (next.isPresent()) {
            keys.addAll(next.get().gossipKeys(removals));
        }
        return keys;
    }
}
