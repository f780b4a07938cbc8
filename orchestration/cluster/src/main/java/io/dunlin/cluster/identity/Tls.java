package io.dunlin.cluster.identity;

import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Configures TLS 1.3 (RFC 8446) for a swarm. The client verifies the server during the handshake. The server accepts
 * any client certificate, or none, and validates it afterwards with {@link Certificates#check}. Deferred validation
 * lets the server tell a client why it was rejected. It also lets a joining node connect to request its first
 * certificate.
 */
public final class Tls {
    private static volatile Optional<Supplier<Provider>> provider = Optional.empty();

    private Tls() {}

    /** Replaces the JVM's preferred TLS provider. Only the agent, which has its own copy of this class, may call this. */
    public static void useProvider(Supplier<Provider> replacement) {
        provider = Optional.of(replacement);
    }

    /** Returns parameters that allow only TLS 1.3 and request an optional client certificate. */
    public static SSLParameters parameters() {
        var parameters = new SSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setWantClientAuth(true);
        return parameters;
    }

    /** Returns a peer's certificate in a form that does not depend on the TLS provider. */
    public static X509Certificate reparse(Certificate presented) throws GeneralSecurityException {
        return Pem.certificate(presented.getEncoded());
    }

    /** Creates the TLS context for a swarm member. */
    public static SSLContext of(Credentials own, Clock clock) throws GeneralSecurityException, IOException {
        X509Certificate root = own.roots().stream()
                .filter(each -> Certificates.isSignedBy(own.certificate(), each))
                .findFirst()
                .orElseThrow(() ->
                        new UntrustedPeerException("this node's certificate was not issued by a trusted root CA"));
        // The chain includes the root CA certificate, because a joining node knows only its digest.
        var key = new NodeKey(own.key(), List.of(own.certificate(), root));
        return context(
                new KeyManager[] {key}, new SwarmTrust(presented -> requireManager(presented[0], own.roots(), clock)));
    }

    /** Creates the TLS context for a joining node, which has a join token but no certificate. */
    public static SSLContext of(JoinToken token, Clock clock) throws GeneralSecurityException {
        return context(new KeyManager[0], new SwarmTrust(presented -> {
            List<X509Certificate> roots = Arrays.asList(presented).subList(1, presented.length);
            Optional<X509Certificate> root = Optional.empty();
            for (X509Certificate each : roots) {
                if (token.hasRootDigest(RootCa.digest(each))) {
                    root = Optional.of(each);
                }
            }
            requireManager(presented[0], root.stream().toList(), clock);
        }));
    }

    /**
     * Verifies that the server presented a manager certificate. Without this check, a worker could impersonate a
     * manager and capture join tokens and requests.
     */
    private static void requireManager(X509Certificate presented, List<X509Certificate> roots, Clock clock)
            throws IOException {
        Subject subject = Certificates.check(presented, roots, false, clock.instant());
        if (subject.role() != Role.MANAGER) {
            throw new UntrustedPeerException(
                    "the peer is node " + subject.node() + ", which is not a manager of this swarm");
        }
    }

    private static SSLContext context(KeyManager[] keys, TrustManager trust) throws GeneralSecurityException {
        var context = provider.isPresent()
                ? SSLContext.getInstance("TLSv1.3", provider.get().get())
                : SSLContext.getInstance("TLSv1.3");
        context.init(keys, new TrustManager[] {trust}, null);
        return context;
    }

    /** Verifies that a certificate chain belongs to a manager. */
    @FunctionalInterface
    private interface Check {
        void accept(X509Certificate[] chain) throws IOException, GeneralSecurityException;
    }

    /**
     * Trusts only the swarm's root CAs. Host names are not verified, because nodes are identified by their node IDs.
     */
    private static final class SwarmTrust extends X509ExtendedTrustManager {
        private final Check server;

        SwarmTrust(Check server) {
            this.server = server;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            try {
                var parsed = new X509Certificate[chain.length];
                for (int i = 0; i < chain.length; i++) {
                    parsed[i] = reparse(chain[i]);
                }
                server.accept(parsed);
            } catch (IOException | GeneralSecurityException e) {
                throw new CertificateException(e.getMessage(), e);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        /** Accepts any client certificate, which is validated after the handshake. */
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
