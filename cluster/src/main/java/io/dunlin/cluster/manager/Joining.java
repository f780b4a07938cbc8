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

/** How a node comes into a swarm. */
public final class Joining {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private Joining() {}

    /**
     * Joins with a token. It may be called again with the same keys, if nobody heard the answer: the node is in the swarm once.
     *
     * @param manager any of them
     * @throws io.dunlin.cluster.rpc.Refused if the token does not hold
     * @throws io.dunlin.cluster.identity.Untrusted if who answers there is not of the token's swarm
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
            throw new IOException("cannot join", e);
        }
    }

    /** Gets another certificate for a node of the swarm, for the same key, also if its own has expired. */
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

    /** A node that was let in. */
    public static final class Member {
        private final Credentials credentials;
        private final byte[] managers;
        private final Optional<Admission.Managing> managing;

        /** @param managers their addresses, as an {@link AddressBook} writes them */
        Member(Credentials credentials, byte[] managers, Optional<Admission.Managing> managing) {
            this.credentials = credentials;
            this.managers = managers;
            this.managing = managing;
        }

        public Credentials credentials() {
            return credentials;
        }

        /** Whether it is a manager, and has to {@linkplain #manage begin}. */
        public boolean isManager() {
            return managing.isPresent();
        }

        /** Enters the managers' addresses into a book. */
        void tell(AddressBook book) {
            book.learn(new ByteReader(managers));
        }

        /** Begins to manage. */
        public Manager manage(Manager.Setup setup) throws IOException {
            tell(setup.book());
            Admission.Managing seat = managing.orElseThrow(() -> new IllegalStateException("this node is a worker"));
            return Manager.begin(setup, credentials, RootAuthority.read(seat.root), seat.seat);
        }
    }
}
