package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.rpc.Connector;
import io.dunlin.cluster.rpc.RejectedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLContext;

/** Stores and renews a node's key, certificate and trusted root CAs. Thread-safe. */
final class WorkerCredentials {
    static final String FILE = "credentials.pem";

    private final WorkerFiles files;
    private final Host host;
    private volatile Credentials own;
    private volatile SSLContext tls;

    /** The PEM texts from which the roots in {@link #own} were parsed, or an empty list. Guarded by this. */
    private List<String> trustedPems = List.of();

    private WorkerCredentials(WorkerFiles files, Host host, Credentials own) throws IOException {
        this.files = files;
        this.host = host;
        this.own = own;
        this.tls = tls(own, host);
    }

    /** Stores the credentials of a node that has just joined. */
    static WorkerCredentials create(WorkerFiles files, Host host, Credentials own) throws IOException {
        files.write(FILE, pem(own));
        return new WorkerCredentials(files, host, own);
    }

    /**
     * Loads the stored credentials. If the file is corrupt, the exception message gives its path and recovery
     * instructions.
     */
    static WorkerCredentials load(WorkerFiles files, Host host) throws IOException {
        Path file = files.path(FILE);
        byte[] pem = files.read(FILE)
                .orElseThrow(
                        () -> new IOException(file.getParent() + " does not belong to a node that has joined a swarm"));
        try {
            return new WorkerCredentials(files, host, Credentials.read(new String(pem, StandardCharsets.US_ASCII)));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(file + " is corrupt (" + e.getMessage() + "): " + remedy(file), e);
        }
    }

    /**
     * Returns the recovery instructions for a corrupt credentials file. On a manager node, the advice is to restore the
     * file from the copy in the manager's data directory. Deleting a manager's files is never advised, because they may
     * be the only copy of the swarm's state.
     */
    private static String remedy(Path file) {
        Path managerCredentials =
                file.resolveSibling(Path.of("..", Membership.MANAGER, FILE)).normalize();
        return Files.exists(managerCredentials)
                ? "copy " + managerCredentials + " over it"
                : "remove " + file.getParent()
                        + ", run \"overlay-node node rm\" for this node on a manager, and join again";
    }

    private static SSLContext tls(Credentials own, Host host) throws IOException {
        try {
            return Tls.of(own, host.clock());
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use this node's certificate", e);
        }
    }

    private static byte[] pem(Credentials own) throws IOException {
        try {
            return own.toPem().getBytes(StandardCharsets.US_ASCII);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot encode this node's certificate", e);
        }
    }

    Credentials current() {
        return own;
    }

    SSLContext tls() {
        return tls;
    }

    /** Renews the certificate, trying the given managers in order until one succeeds. */
    synchronized Member renew(Connector connector, List<InetSocketAddress> managers) throws IOException {
        IOException last = new IOException("no manager address is known");
        for (InetSocketAddress manager : managers) {
            Member member;
            try {
                member = JoinClient.renew(own, connector, manager, host.random(), host.clock());
            } catch (IOException e) {
                last = last instanceof RejectedException ? last : e; // An answer tells more than a silent address.
                continue;
            }
            Credentials next = member.credentials();
            if (own.roots().size() > 1 && !next.roots().contains(own.roots().getLast())) {
                // This manager's list of root CAs is stale. Adopting it would drop the new root CA, and the rotation
                // would wait for this node forever.
                last = new IOException("the manager at " + manager + " is not aware of the CA rotation yet");
                continue;
            }
            if (own.isFromOldRoot() || !next.roots().equals(own.roots())) {
                // Persist the new certificate before using it. Once managers see it they may retire the old root CA,
                // which would lock this node out if it restarted with the old certificate.
                files.write(FILE, pem(next));
            }
            adopt(next);
            return member;
        }
        throw last;
    }

    /** Replaces the trusted root CAs. During a CA rotation, the list includes both the old and the new root CA. */
    synchronized void trust(List<String> roots) throws IOException {
        if (roots.equals(trustedPems)) {
            return;
        }
        Credentials next = own.trust(roots);
        if (!next.roots().equals(own.roots())) {
            adopt(next);
        }
        trustedPems = roots;
    }

    /** Uses other credentials for all new connections. */
    synchronized void adopt(Credentials next) throws IOException {
        SSLContext context = tls(next, host);
        files.writeEventually(FILE, pem(next));
        trustedPems = List.of();
        own = next;
        tls = context;
    }
}
