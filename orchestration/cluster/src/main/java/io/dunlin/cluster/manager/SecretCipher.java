package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.AesGcmCipher;
import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.SecretEntry;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.AEADBadTagException;

/**
 * Encrypts secrets for the Raft log, and decrypts them for the nodes whose tasks use them. The log never contains a
 * secret or its key in plaintext. Thread-safe.
 */
record SecretCipher(ClusterStore store, RootCiphers roots, SecureRandom random) {
    interface RootCiphers {
        /** Returns the key-wrapping cipher of each root CA that this manager has, keyed by root CA certificate. */
        Map<String, AesGcmCipher> get() throws GeneralSecurityException;
    }

    /** Encrypts a secret. The swarm's data encryption key is created when the first secret is encrypted. */
    String encrypt(String name, byte[] content) throws IOException {
        try {
            if (wrappedKey().isEmpty()) {
                createKey();
            }
            return new AesGcmCipher(Arrays.copyOf(key(), AesGcmCipher.KEY_BYTES)).encrypt(name, content, random);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encrypt secret " + name, e);
        }
    }

    private Optional<SealSecretsKey> wrappedKey() throws IOException {
        return store.read(state -> state.secrets().key());
    }

    private void createKey() throws IOException, GeneralSecurityException {
        Outcome outcome = store.change(sealed(Identifiers.next(random), AesGcmCipher.newKey(random), roots.get()));
        // Any other rejection means that another manager has already created a key, which is used instead.
        if (outcome instanceof Outcome.Rejected(var reason, var message) && reason == Outcome.Reason.TOO_NEW) {
            throw new RejectedException(message);
        }
    }

    /**
     * Returns the command that starts a rotation to the given root CA. The command adds a new data encryption key for
     * future secrets, and wraps all keys for the new root CA only. Existing secrets are not re-encrypted, because a
     * former manager already knows their content.
     */
    Command.RotateRoot rotation(RootCa next) throws IOException, GeneralSecurityException {
        Optional<SealSecretsKey> before = wrappedKey();
        if (before.isEmpty()) {
            return new Command.RotateRoot(next.certificatePem(), "", new SealSecretsKey("", new TreeMap<>()));
        }
        byte[] keys =
                new ByteWriter().bytes(AesGcmCipher.newKey(random)).bytes(key()).toBytes();
        return new Command.RotateRoot(
                next.certificatePem(),
                before.get().id(),
                sealed(Identifiers.next(random), keys, Map.of(next.certificatePem(), next.secretsKeyCipher())));
    }

    private SealSecretsKey sealed(String id, byte[] key, Map<String, AesGcmCipher> ciphers)
            throws GeneralSecurityException {
        var byRoot = new TreeMap<String, String>();
        for (Map.Entry<String, AesGcmCipher> root : ciphers.entrySet()) {
            byRoot.put(root.getKey(), root.getValue().encrypt(id, key, random));
        }
        return new SealSecretsKey(id, byRoot);
    }

    /** Returns the data encryption keys for secrets, concatenated newest first. */
    private byte[] key() throws IOException, GeneralSecurityException {
        SealSecretsKey key = store.find(state -> state.secrets().key());
        for (Map.Entry<String, AesGcmCipher> root : roots.get().entrySet()) {
            String sealed = key.byRoot().get(root.getKey());
            if (sealed != null) {
                return root.getValue().decrypt(key.id(), sealed);
            }
        }
        throw new IOException("this manager holds no root CA that can decrypt the swarm's secrets");
    }

    /**
     * Decrypts a secret for a node.
     *
     * @throws RejectedException unless a task that uses the secret is assigned to the node
     */
    byte[] decryptForNode(String node, String name) throws IOException {
        SecretEntry secret = store.read(state -> state.secrets().named(name).filter(_ -> isNeeded(state, node, name)))
                .orElseThrow(() -> new RejectedException("no task on this node uses " + SecretEntry.describe(name)));
        return decrypt(secret);
    }

    /**
     * Decrypts a config or registry credentials for this manager.
     *
     * @throws RejectedException if the entry is an ordinary secret
     */
    byte[] decryptForManager(SecretEntry entry) throws IOException {
        if (entry.isSecret()) {
            throw new RejectedException("the content of secret " + entry.name() + " is available only to its tasks");
        }
        return decrypt(entry);
    }

    /** Returns whether an entry has the given content. The time that this takes does not reveal where they differ. */
    boolean hasContent(SecretEntry entry, byte[] content) throws IOException {
        return MessageDigest.isEqual(content, decrypt(entry));
    }

    private byte[] decrypt(SecretEntry secret) throws IOException {
        try {
            return decrypt(key(), secret);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot decrypt " + SecretEntry.describe(secret.name()), e);
        }
    }

    private static byte[] decrypt(byte[] keys, SecretEntry secret) throws GeneralSecurityException {
        var failure = new GeneralSecurityException("none of the swarm's keys decrypts the secret");
        for (int offset = 0; offset < keys.length; offset += AesGcmCipher.KEY_BYTES) {
            try {
                return new AesGcmCipher(Arrays.copyOfRange(keys, offset, offset + AesGcmCipher.KEY_BYTES))
                        .decrypt(secret.name(), secret.sealed());
            } catch (AEADBadTagException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static boolean isNeeded(ClusterState state, String node, String name) {
        return state.tasks().stream()
                .anyMatch(task -> task.node().equals(node)
                        && task.isWanted()
                        && (task.secrets().contains(name)
                                || state.service(task.service())
                                        .flatMap(service -> service.credentialsFor(task.run()))
                                        .filter(name::equals)
                                        .isPresent()));
    }
}
