package io.dunlin.links.streams;

import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates the engines for the outer TLS layer, whose only purpose is to pass firewalls that allow nothing else. The
 * server's certificate is self-signed and the client accepts any certificate, so a firewall may even intercept the
 * connection. Everything inside is authenticated and encrypted separately. Thread-safe.
 */
public final class TlsEngines {
    /** Limits the memory that unauthenticated clients can occupy in the session cache. */
    private static final int CACHED_SESSIONS = 16;

    private static volatile Optional<Supplier<Provider>> provider = Optional.empty();

    private final SSLContext context;

    private TlsEngines(KeyManager[] keys, SecureRandom random) throws GeneralSecurityException {
        context = provider.isPresent()
                ? SSLContext.getInstance("TLS", provider.get().get())
                : SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {new AnyServer()}, random);
        context.getServerSessionContext().setSessionCacheSize(CACHED_SESSIONS);
        context.getClientSessionContext().setSessionCacheSize(CACHED_SESSIONS);
    }

    /** Replaces the JVM's preferred TLS provider. Only the agent, which has its own copy of this class, may call this. */
    public static void useProvider(Supplier<Provider> replacement) {
        provider = Optional.of(replacement);
    }

    public static TlsEngines forClient(SecureRandom random) throws IOException {
        try {
            return new TlsEngines(new KeyManager[0], random);
        } catch (GeneralSecurityException e) {
            throw new SSLException("this JDK cannot provide TLS: " + e.getMessage(), e);
        }
    }

    /** Generates a key and a certificate, which exist only in memory. */
    public static TlsEngines forServer(SecureRandom random) throws IOException {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), random);
            KeyPair pair = generator.generateKeyPair();
            var key = new OnlyKey(pair.getPrivate(), SelfSignedCertificate.create(pair, random));
            return new TlsEngines(new KeyManager[] {key}, random);
        } catch (GeneralSecurityException e) {
            throw new SSLException("this JDK cannot provide TLS: " + e.getMessage(), e);
        }
    }

    /** Returns a client engine, which sends the target's host name, if it has one, as the server name (SNI). */
    public SSLEngine client(HostPort target) {
        return configure(context.createSSLEngine(target.host(), target.port()), true);
    }

    public SSLEngine server() {
        return configure(context.createSSLEngine(), false);
    }

    private static SSLEngine configure(SSLEngine engine, boolean isClient) {
        engine.setUseClientMode(isClient);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }

    private static final class OnlyKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "link";

        private final PrivateKey key;
        private final X509Certificate certificate;

        OnlyKey(PrivateKey key, X509Certificate certificate) {
            this.key = key;
            this.certificate = certificate;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return keyType.equals(key.getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {certificate};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return null;
        }
    }

    private static final class AnyServer extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("links do not use client certificates");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
