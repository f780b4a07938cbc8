package io.dunlin.engine.nodes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.ClusterSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/** Describes the swarm's certificate authority. Docker's client follows a CA rotation by comparing these descriptions. */
final class TlsInfo {
    private final ClusterSettings settings;
    private final ObjectNode oldest;
    private final ObjectNode newest;

    TlsInfo(ClusterSettings settings) throws IOException {
        List<String> roots = settings.rootCertificates();
        this.settings = settings;
        this.oldest = roots.isEmpty() ? Json.object() : issuedBy(roots.getFirst(), roots);
        this.newest = roots.size() < 2 ? oldest : issuedBy(roots.getLast(), roots);
    }

    /** Returns the CA that issues new certificates. */
    ObjectNode ofSwarm() {
        return newest;
    }

    /** Returns the CA that has issued a node's certificate. */
    ObjectNode ofNode(String id) {
        return settings.uncertifiedNodes().contains(id) ? oldest : newest;
    }

    private static ObjectNode issuedBy(String issuer, List<String> roots) throws IOException {
        X509Certificate certificate;
        try {
            certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(issuer.getBytes(StandardCharsets.US_ASCII)));
        } catch (CertificateException e) {
            throw new IOException("cannot read the swarm's root CA certificate: " + e.getMessage(), e);
        }
        Base64.Encoder base64 = Base64.getEncoder();
        return Json.object()
                .put("TrustRoot", String.join("", roots))
                .put(
                        "CertIssuerSubject",
                        base64.encodeToString(
                                certificate.getSubjectX500Principal().getEncoded()))
                .put(
                        "CertIssuerPublicKey",
                        base64.encodeToString(certificate.getPublicKey().getEncoded()));
    }
}
