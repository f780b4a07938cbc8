package io.dunlin.kubernetes.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Opens TLS connections that trust only the cluster's CA, and use none of the JVM's key stores. Thread-safe. */
public final class TlsSockets {
    static final int MAX_CA_BYTES = 1 << 20;

    private final Path caFile;
    private final Supplier<Provider> provider;
    private byte[] trusted = {};
    private @Nullable SSLSocketFactory factory;

    public TlsSockets(Path caFile, Supplier<Provider> provider) {
        this.caFile = caFile;
        this.provider = provider;
    }

    /** Returns a factory for the CA file's current content. It is kept until that changes, so sessions are resumed. */
    synchronized SSLSocketFactory factory() throws ApiFailure {
        try (InputStream in = Files.newInputStream(caFile)) {
            byte[] pem = in.readNBytes(MAX_CA_BYTES);
            if (factory == null || !Arrays.equals(pem, trusted)) {
                factory = trusting(anchors(pem));
                trusted = pem;
            }
            return factory;
        } catch (IOException | CertificateException e) {
            throw ApiFailure.unavailable(
                    "cannot read the cluster's CA from " + caFile, e, "mount the ConfigMap kube-root-ca.crt there");
        } catch (GeneralSecurityException e) {
            throw ApiFailure.unavailable("cannot set up TLS", e, "check the JVM's security providers");
        }
    }

    /** Runs the handshake on a connected socket, and verifies that the certificate names the host. */
    SSLSocket secure(SSLSocketFactory from, Socket connected, String host) throws IOException {
        var socket = (SSLSocket) from.createSocket(connected, host, connected.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        try {
            socket.startHandshake();
            return socket;
        } catch (SSLException e) {
            if (e.getCause() instanceof CertificateException cause) {
                throw ApiFailure.unavailable(
                        "the certificate of the API server " + host + " is not trusted",
                        cause,
                        "check that it names this host, and that " + caFile + " holds the cluster's CA");
            }
            throw e;
        }
    }

    private static Set<TrustAnchor> anchors(byte[] pem) throws CertificateException {
        var anchors = new HashSet<TrustAnchor>();
        for (Certificate certificate :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
            anchors.add(new TrustAnchor((X509Certificate) certificate, null));
        }
        if (anchors.isEmpty()) {
            throw new CertificateException("the file has no certificate");
        }
        return anchors;
    }

    private SSLSocketFactory trusting(Set<TrustAnchor> anchors) throws GeneralSecurityException {
        var validation = new PKIXBuilderParameters(anchors, null);
        validation.setRevocationEnabled(false); // Kubernetes has no revocation.
        Provider tls = provider.get();
        var trust = TrustManagerFactory.getInstance("PKIX", tls);
        trust.init(new CertPathTrustManagerParameters(validation));
        var context = SSLContext.getInstance("TLS", tls);
        context.init(new KeyManager[0], trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
