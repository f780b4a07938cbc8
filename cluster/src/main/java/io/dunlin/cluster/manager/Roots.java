package io.dunlin.cluster.manager;

import io.dunlin.cluster.consensus.ManagerFiles;
import io.dunlin.cluster.identity.RootAuthority;
import io.dunlin.cluster.identity.Seal;
import io.dunlin.cluster.state.ClusterState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The swarm's roots with their keys, as a manager has them: the one in use, which tokens, the keys of gossip and managers' certificates are of, and the next one while it
 * replaces that. A manager has the key of one root in its file, and reads the others' in the state. Any thread.
 */
final class Roots {
    private static final String FILE = "root.pem";

    private final ManagerFiles files;
    private List<RootAuthority> all; // under this
    private List<String> certificates = List.of(); // as the state had them last; under this
    private Duration certificateLife = RootAuthority.OF_NODE; // under this

    private Roots(ManagerFiles files, RootAuthority first) {
        this.files = files;
        this.all = List.of(first);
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

    /** Takes note of the state's roots. */
    synchronized void update(ClusterState state) {
        certificateLife = state.certificateLife();
        List<String> now = state.roots();
        if (now.equals(certificates) || now.isEmpty()) {
            return;
        }
        try {
            var next = new ArrayList<RootAuthority>();
            for (String certificate : now) {
                next.add(find(certificate, state.sealedKey(certificate), next));
            }
            if (!next.getFirst().isOf(all.getFirst().certificatePem())) {
                files.replace(FILE, next.getFirst().toPem().getBytes(StandardCharsets.US_ASCII));
            }
            all = List.copyOf(next);
            certificates = now;
        } catch (IOException | GeneralSecurityException e) {
            // a full disk: the state is looked at again with its next change, and the file with the next start
        }
    }

    private RootAuthority find(String certificate, String sealedKey, List<RootAuthority> before)
            throws IOException, GeneralSecurityException {
        for (RootAuthority known : all) {
            if (known.isOf(certificate)) {
                return known;
            }
        }
        return (before.isEmpty() ? all.getFirst() : before.getLast()).open(certificate, sealedKey);
    }

    synchronized RootAuthority inUse() {
        return all.getFirst();
    }

    /** The root that signs nodes' certificates from now on. */
    synchronized RootAuthority newest() {
        return all.getLast();
    }

    /** Returns for how long certificates are to hold. */
    synchronized Duration certificateLife() {
        return certificateLife;
    }

    /** Returns each root's seal for the key of secrets, by the roots' certificates. */
    synchronized Map<String, Seal> secretsSeals() throws GeneralSecurityException {
        var seals = new HashMap<String, Seal>();
        for (RootAuthority root : all) {
            seals.put(root.certificatePem(), root.secretsSeal());
        }
        return seals;
    }

    /** Returns gossip's keys, the one to use first. Nodes know those of the next root before that is in use. */
    synchronized List<byte[]> gossipKeys(int removals) throws GeneralSecurityException {
        var keys = new ArrayList<byte[]>();
        for (RootAuthority root : all) {
            keys.addAll(root.gossipKeys(removals));
        }
        return keys;
    }
}
