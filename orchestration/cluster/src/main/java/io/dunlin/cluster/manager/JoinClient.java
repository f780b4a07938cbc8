package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.rpc.Connector;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.rpc.Tunnels;
import io.dunlin.cluster.state.ClusterState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;

/** The client side of the RPCs that join a swarm and renew a certificate. */
public final class JoinClient {
    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(20);

    private JoinClient() {}

    /**
     * Joins a swarm with a token. The call is idempotent for the same key pair, so it can be retried if the response
     * was lost.
     *
     * @param manager the address of any manager
     * @throws io.dunlin.cluster.rpc.RejectedException if the token is invalid
     * @throws io.dunlin.cluster.identity.UntrustedPeerException if the peer does not belong to the token's swarm
     */
    public static Member join(JoinToken token, InetSocketAddress manager, String name, KeyPair keys, Clock clock)
            throws IOException {
        try (Link link = Link.connect(manager, Tls.of(token, clock), RPC_TIMEOUT)) {
            return request(link, RpcMethod.JOIN, token, name, keys);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot join the swarm", e);
        }
    }

    /** Joins through any member. A node that would become a manager must first pass the {@link DialBack} check. */
    static Member join(
            JoinToken token, InetSocketAddress member, Membership.Setup setup, String advertise, KeyPair keys)
            throws IOException {
        try (Link link = connect(token, member, setup.host())) {
            DialBack.check(link, token, setup.listen(), advertise, setup.host().random());
            return request(link, RpcMethod.JOIN, token, setup.name(), keys);
        }
    }

    /** Joins through any member as a temporary node. */
    static Member joinTemporarily(JoinToken token, InetSocketAddress member, String name, KeyPair keys, Host host)
            throws IOException {
        try (Link link = connect(token, member, host)) {
            return request(link, RpcMethod.JOIN_TEMPORARY, token, name, keys);
        }
    }

    private static Link connect(JoinToken token, InetSocketAddress member, Host host) throws IOException {
        try {
            return new Connector(host.tunnels()).connect(member, Tls.of(token, host.clock()), RPC_TIMEOUT);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot join the swarm", e);
        }
    }

    private static Member request(Link link, RpcMethod method, JoinToken token, String name, KeyPair keys)
            throws IOException {
        try {
            return member(keys, link.call(encode(method, token, name, keys), RPC_TIMEOUT));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot join the swarm", e);
        }
    }

    /** Joins as a temporary node through the managers that a former member knows and trusts. */
    static Member joinAgain(Session session, JoinToken token, String name, KeyPair keys) throws IOException {
        try {
            return member(keys, session.callOnce(encode(RpcMethod.JOIN_TEMPORARY, token, name, keys), RPC_TIMEOUT));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot join the swarm", e);
        }
    }

    private static byte[] encode(RpcMethod method, JoinToken token, String name, KeyPair keys)
            throws GeneralSecurityException {
        return new ByteWriter()
                .constant(method)
                .string(token.format())
                .byteArray(Keys.signingRequest(keys))
                .string(name)
                .int32(ClusterState.NEWEST_LEVEL)
                .toBytes();
    }

    /** Renews a node's certificate for the same key, even if the current one has expired. */
    public static Member renew(Credentials own, InetSocketAddress manager, SecureRandom random, Clock clock)
            throws IOException {
        return renew(own, new Connector(Tunnels.NONE), manager, random, clock);
    }

    static Member renew(
            Credentials own, Connector connector, InetSocketAddress manager, SecureRandom random, Clock clock)
            throws IOException {
        try (Link link = connector.connect(manager, Tls.of(own, clock), RPC_TIMEOUT)) {
            KeyPair keys = own.keys();
            byte[] request = new ByteWriter()
                    .constant(RpcMethod.RENEW)
                    .byteArray(Keys.signingRequest(keys, random))
                    .toBytes();
            return member(keys, link.call(request, RPC_TIMEOUT));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot renew the certificate", e);
        }
    }

    private static Member member(KeyPair keys, ByteReader response) throws IOException, GeneralSecurityException {
        Admission admission = Admission.read(response);
        return new Member(Credentials.of(keys, admission.certificate(), admission.roots()), admission);
    }

    /** The result of a successful join or certificate renewal: the node's credentials and the managers' addresses. */
    public static final class Member {
        private final Credentials credentials;
        private final Admission admission;

        private Member(Credentials credentials, Admission admission) {
            this.credentials = credentials;
            this.admission = admission;
        }

        public Credentials credentials() {
            return credentials;
        }

        /** Returns whether the node has the manager role and must {@linkplain #startManager start a manager}. */
        public boolean isManager() {
            return admission.managerData().isPresent();
        }

        void addManagersTo(AddressBook book) {
            book.merge(new ByteReader(admission.managers()));
        }

        public Manager startManager(Manager.Setup setup) throws IOException {
            addManagersTo(setup.book());
            Admission.ManagerData data =
                    admission.managerData().orElseThrow(() -> new IllegalStateException("this node is a worker"));
            return Manager.start(setup, credentials, RootCa.read(data.root), data.identity);
        }
    }
}
