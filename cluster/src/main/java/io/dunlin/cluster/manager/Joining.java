package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootAuthority;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/** The client side of the RPCs that join a swarm and renew a certificate. */
public final class Joining {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private Joining() {}

    /**
     * Joins a swarm with a token. The call is idempotent for the same key pair, so it can be retried if the response
     * was lost.
     *
     * @param manager the address of any manager
     * @throws io.dunlin.cluster.rpc.Refused if the token is invalid
     * @throws io.dunlin.cluster.identity.Untrusted if the peer does not belong to the token's swarm
     */
    public static Member join(JoinToken token, InetSocketAddress manager, String name, KeyPair keys, Clock clock)
            throws IOException {
        try (Link link = Link.connect(manager, Tls.of(token, clock), PATIENCE)) {
            byte[] question = new ByteWriter()
                    .constant(RpcMethod.JOIN)
                    .text(token.text())
                    .raw(Keys.request(keys))
                    .text(name)
                    .small(ClusterState.NEWEST_LEVEL)
                    .toBytes();
            return member(keys, link.call(question, PATIENCE));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot join the swarm", e);
        }
    }

    /** Renews a node's certificate for the same key, even if the current one has expired. */
    public static Member renew(Credentials own, InetSocketAddress manager, SecureRandom random, Clock clock)
            throws IOException {
        try (Link link = Link.connect(manager, Tls.of(own, clock), PATIENCE)) {
            KeyPair keys = own.keys();
            byte[] question = new ByteWriter()
                    .constant(RpcMethod.RENEW)
                    .raw(Keys.request(keys, random))
                    .toBytes();
            return member(keys, link.call(question, PATIENCE));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot renew the certificate", e);
        }
    }

    private static Member member(KeyPair keys, ByteReader answer) throws IOException, GeneralSecurityException {
        Admission admission = Admission.read(answer);
        return new Member(
                Credentials.of(keys, admission.certificate, admission.roots), admission.managers, admission.managing);
    }

    /** A node that the swarm has admitted. */
    public static final class Member {
        private final Credentials credentials;
        private final byte[] managers;
        private final Optional<Admission.Managing> managing;

        /**
         * Creates the result of a join or a renewal.
         *
         * @param managers the addresses of the managers, encoded by {@link AddressBook}
         */
        Member(Credentials credentials, byte[] managers, Optional<Admission.Managing> managing) {
            this.credentials = credentials;
            this.managers = managers;
            this.managing = managing;
        }

        public Credentials credentials() {
            return credentials;
        }

        /** Returns whether the node has the manager role and must {@linkplain #manage start a manager}. */
        public boolean isManager() {
            return managing.isPresent();
        }

        /** Adds the managers' addresses to an address book. */
        void tell(AddressBook book) {
            book.learn(new ByteReader(managers));
        }

        /** Starts this node's manager. */
        public Manager manage(Manager.Setup setup) throws IOException {
            tell(setup.book());
            Admission.Managing seat = managing.orElseThrow(() -> new IllegalStateException("this node is a worker"));
            return Manager.begin(setup, credentials, RootAuthority.read(seat.root), seat.seat);
        }
    }
}
