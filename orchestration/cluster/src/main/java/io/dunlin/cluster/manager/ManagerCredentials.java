package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.raft.ManagerFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A manager's certificate and trusted root CAs. A manager holds the root CA key, so it reissues its own certificate
 * when renewal is due or the root CA changes. The manager's private key never changes. Thread-safe.
 */
final class ManagerCredentials {
    private static final String FILE = "credentials.pem";

    private final ManagerFiles files;
    private final RootCaStore roots;
    private final Clock clock;
    private final SecureRandom random;
    private final String key;

    // All guarded by this.
    private Credentials own;
    private SSLContext tls;
    private boolean isStored;
    private List<String> lastTrusted = List.of();
    private @Nullable RootCa endorser;
    private byte[] endorsement = new byte[0];

    ManagerCredentials(ManagerFiles files, Credentials own, RootCaStore roots, Clock clock, SecureRandom random)
            throws IOException, GeneralSecurityException {
        this.files = files;
        this.roots = roots;
        this.clock = clock;
        this.random = random;
        this.own = own;
        this.key = own.keyDigest();
        this.tls = Tls.of(own, clock);
        // A restart must succeed on a full disk, so the credentials file is written only if its content has changed.
        this.isStored =
                Arrays.equals(files.read(FILE).orElse(new byte[0]), own.toPem().getBytes(StandardCharsets.US_ASCII));
        store();
    }

    static Credentials read(ManagerFiles files) throws IOException {
        byte[] pem = files.read(FILE).orElseThrow(() -> new IOException(FILE + " is missing"));
        return Credentials.read(new String(pem, StandardCharsets.US_ASCII));
    }

    /**
     * Writes the credentials file if it is out of date. New credentials take effect before they are written, so that a
     * full disk does not delay them.
     */
    synchronized void store() throws IOException, GeneralSecurityException {
        if (!isStored) {
            files.replace(FILE, own.toPem().getBytes(StandardCharsets.US_ASCII));
            isStored = true;
        }
    }

    /**
     * Switches to the given credentials. The certificate is reissued if it is due for renewal or was not signed by the
     * active root CA.
     */
    private void use(Credentials wanted) {
        RootCa root = roots.active();
        try {
            boolean needsCertificate =
                    wanted.trusts(root) && (wanted.isRenewalDue(clock.instant()) || !wanted.isSignedBy(root));
            Credentials next = needsCertificate ? wanted.renew(sign(root)) : wanted;
            if (needsCertificate || !next.roots().equals(own.roots())) {
                tls = Tls.of(next, clock);
                own = next;
                isStored = false;
                storeOrDefer();
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign this manager's certificate", e);
        }
    }

    private void storeOrDefer() {
        try {
            store();
        } catch (IOException | GeneralSecurityException e) {
            // RootRotation retries the write and reports the failure.
        }
    }

    private X509Certificate sign(RootCa root) throws IOException, GeneralSecurityException {
        return root.sign(
                Keys.signingRequest(own.keys(), random),
                own.subject(),
                clock.instant(),
                roots.certificateValidity(),
                random);
    }

    /** Returns the TLS context for a new connection, after renewing the certificate if necessary. */
    synchronized SSLContext tls() {
        use(own);
        return tls;
    }

    /**
     * Updates the trusted root CAs from the PEM certificates in the cluster state. Retired root CAs that reappear
     * during Raft log replay are ignored.
     */
    synchronized void trust(List<String> now) {
        if (now.isEmpty() || now.equals(lastTrusted) || !roots.active().hasCertificate(now.getFirst())) {
            return;
        }
        lastTrusted = now;
        try {
            Credentials next = own.trust(now);
            if (!own.roots().getFirst().equals(next.roots().getFirst())
                    || next.roots().size() > own.roots().size()) {
                use(next);
            }
        } catch (IOException e) {
            throw new IllegalStateException("the cluster state contains a malformed root CA certificate", e);
        }
    }

    /**
     * Returns this manager's endorsement during a CA rotation. The endorsement is a certificate that the next root CA
     * has issued for this manager's public key. It proves to other managers that this manager has the next root CA's
     * private key.
     */
    synchronized Optional<byte[]> endorsement() {
        Optional<RootCa> next = roots.active().successor();
        if (next.isPresent() && !next.get().equals(endorser)) {
            try {
                endorsement = sign(next.get()).getEncoded();
                endorser = next.get();
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalStateException("cannot sign this manager's certificate", e);
            }
        }
        return next.isPresent() ? Optional.of(endorsement) : Optional.empty();
    }

    /** Returns the digest of this manager's public key. */
    String key() {
        return key;
    }

    synchronized Credentials credentials() {
        return own;
    }

    synchronized List<X509Certificate> roots() {
        return own.roots();
    }
}
