package io.dunlin.cluster.identity;

import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.security.cert.X509Certificate;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/**
 * The subject of a node certificate, laid out as in Docker: CN is the node ID, OU is the node's role and O is the swarm
 * ID.
 *
 * @param role the node's role when the certificate was issued; the cluster state is authoritative for its current role
 */
public record Subject(String swarm, String node, Role role) {
    static String organizationalUnit(Role role) {
        return role == Role.MANAGER ? "swarm-manager" : "swarm-worker";
    }

    X500Name name() {
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.O, swarm)
                .addRDN(BCStyle.OU, organizationalUnit(role))
                .addRDN(BCStyle.CN, node)
                .build();
    }

    /**
     * Parses the subject of a certificate whose signature has been verified.
     *
     * @throws IOException if it is not a node certificate
     */
    public static Subject of(X509Certificate certificate) throws IOException {
        try {
            X500Name name =
                    X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
            String organizationalUnit = value(name, BCStyle.OU);
            for (Role role : Role.values()) {
                if (organizationalUnit(role).equals(organizationalUnit)) {
                    return new Subject(value(name, BCStyle.O), value(name, BCStyle.CN), role);
                }
            }
            throw new IOException("the certificate of " + name + " is not a node certificate");
        } catch (IllegalArgumentException | IllegalStateException e) { // Bouncy Castle decodes strings lazily.
            throw new IOException("the certificate has a malformed subject name", e);
        }
    }

    private static String value(X500Name name, ASN1ObjectIdentifier type) {
        var all = name.getRDNs(type);
        return all.length == 1 ? IETFUtils.valueToString(all[0].getFirst().getValue()) : "";
    }
}
