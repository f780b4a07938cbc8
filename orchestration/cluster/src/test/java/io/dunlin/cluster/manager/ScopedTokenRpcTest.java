package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.TokenEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses scoped tokens, and the certificates that they yield, against a real manager. */
@Tag("slow")
class ScopedTokenRpcTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LIFETIME = Duration.ofMinutes(20);

    private final Host host = Host.of(Clock.systemUTC(), new SecureRandom());

    @TempDir
    private Path directory;

    private LiveSwarm swarm;
    private Manager manager;
    private JoinToken token;

    @BeforeEach
    void initSwarm() throws IOException {
        swarm = new LiveSwarm(directory);
        manager = swarm.managers.getFirst();
        commit(new Command.CreateNetwork(NetworkEntry.of("open-id", "open")));
        commit(new Command.CreateNetwork(NetworkEntry.of("other-id", "other")));
        commit(new Command.RaiseLevel(ClusterState.VERIFIED_LEVEL));
        token = create("ci");
    }

    @AfterEach
    void close() throws IOException {
        swarm.close();
    }

    private void commit(Command command) throws IOException {
        assertThat(manager.change(command)).isEqualTo(Outcome.DONE);
    }

    private JoinToken generate() throws IOException {
        return JoinToken.scoped(manager.read(ClusterState::roots).getFirst(), host.random());
    }

    private JoinToken create(String name) throws IOException {
        JoinToken created = generate();
        long now = host.clock().millis();
        var scope = new Scope(List.of("open"), List.of(), new TreeMap<>());
        commit(new Command.CreateToken(
                new TokenEntry(name, name, created.hash(), scope, now, now + LIFETIME.toMillis())));
        return created;
    }

    private Member join(JoinToken with) throws IOException {
        return join(with, Memberships.generateKeys(host));
    }

    private Member join(JoinToken with, KeyPair keys) throws IOException {
        return JoinClient.joinTemporarily(with, manager.address(), "laptop", keys, host);
    }

    private Link connect(Credentials own) throws IOException, GeneralSecurityException {
        return Link.connect(manager.address(), Tls.of(own, host.clock()), TIMEOUT);
    }

    private static String find(Link link, String network) throws IOException {
        return link.call(
                        new ByteWriter()
                                .constant(RpcMethod.FIND)
                                .string(network)
                                .int64(0)
                                .toBytes(),
                        TIMEOUT)
                .string();
    }

    private static List<String> attachable(Link link) throws IOException {
        return link.call(new ByteWriter().constant(RpcMethod.LIST_ATTACHABLE).toBytes(), TIMEOUT)
                .list(ByteReader::string);
    }

    /** Checks that a certificate yields neither keys nor a new certificate, on an open connection or a new one. */
    private void assertUseless(Member member, Link open, String reason) throws IOException, GeneralSecurityException {
        byte[] watch = new ByteWriter()
                .constant(RpcMethod.WATCH)
                .int64(0)
                .byteArray(new byte[0])
                .int64(1)
                .bool(true)
                .int64(VersionedUpdate.NO_VERSION)
                .bool(true)
                .int64(0)
                .toBytes();
        assertThatThrownBy(() -> open.call(watch, TIMEOUT)).hasMessageContaining(reason);
        try (Link link = connect(member.credentials())) {
            assertThatThrownBy(() -> find(link, "open")).hasMessageContaining(reason);
        }
        assertThatThrownBy(() -> JoinClient.renew(member.credentials(), manager.address(), host.random(), host.clock()))
                .hasMessageContaining(reason);
    }

    private void assertAdmitsNobody(JoinToken useless) {
        assertThatThrownBy(() -> join(useless))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("this scoped token has expired or has been revoked");
    }

    @Test
    void aTokenAdmitsOnlyWorkersAndIsNeverStored() throws Exception {
        assertThat(swarm.join(token, "lasting").isManager()).isFalse();
        assertAdmitsNobody(generate());
        assertThatThrownBy(() -> join(JoinToken.parse(token.format().replace("-scoped-", "-1-"))))
                .hasMessageContaining("a valid join token is necessary");
        assertThat(join(token).isManager()).isFalse();

        try (var files = Files.walk(directory)) {
            var stored = new StringBuilder();
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                stored.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
            String text = token.format();
            assertThat(stored).contains(token.hash()).doesNotContain(text.substring(text.lastIndexOf('-') + 1));
        }
    }

    @Test
    void aJoinCanBeRepeatedButNotWithAnotherToken() throws Exception {
        KeyPair keys = Memberships.generateKeys(host);
        assertThat(join(token, keys).credentials().subject())
                .isEqualTo(join(token, keys).credentials().subject());
        assertThatThrownBy(() -> join(create("second"), keys)).hasMessageContaining("with another token");

        KeyPair workers =
                swarm.join(manager.token(Role.WORKER), "worker").credentials().keys();
        assertThatThrownBy(() -> join(token, workers)).hasMessageContaining("with another token");
    }

    @Test
    void aNodeMovesOnlyToAValidTokenAndThenOutlastsItsOldOne() throws Exception {
        Worker worker = swarm.worker(join(token), "laptop");
        Worker unscoped = swarm.worker(swarm.join(manager.token(Role.WORKER), "host"), "host");
        JoinToken next = create("next");

        assertThatThrownBy(() -> worker.moveTo(generate())).hasMessageContaining("has been revoked");
        assertThatThrownBy(() -> worker.moveTo(manager.token(Role.MANAGER))).isInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> unscoped.moveTo(next)).hasMessageContaining("has not joined with a scoped token");
        assertThat(worker.moveTo(next)).isEqualTo("next");
        assertThat(worker.moveTo(next)).as("a repeated request").isEqualTo("next");

        commit(new Command.RevokeToken("ci"));
        assertThat(worker.attachableNetworks()).containsExactly("open");
        commit(new Command.RevokeToken("next"));
        await(worker.contact()::isRemoved);
    }

    @Test
    void lookupsRevealNothingOutsideTheScope() throws Exception {
        try (Link link = connect(join(token).credentials())) {
            assertThat(attachable(link)).containsExactly("open");
            assertThat(find(link, "OPEN")).isEqualTo("open-id");
            assertThat(find(link, "open-id")).isEqualTo("open-id");
            for (String network : List.of("other", "other-id", "missing")) {
                assertThatThrownBy(() -> find(link, network))
                        .hasMessageStartingWith("network " + network + " is outside the scope");
            }
        }
    }

    @Test
    void aNodeWhoseDepartureIsForgottenGetsNoLookups() throws Exception {
        KeyPair keys = Memberships.generateKeys(host);
        byte[] request = Keys.signingRequest(keys);
        RootCa root = manager.backup().root();
        var subject = new Subject(manager.read(ClusterState::swarm), RootCa.node(request), Role.WORKER);
        byte[] certificate = root.sign(request, subject, host.clock().instant(), LIFETIME, host.random())
                .getEncoded();
        var forgotten = Credentials.of(keys, certificate, List.of(root.certificatePem()));
        try (Link first = connect(forgotten);
                Link second = connect(forgotten)) {
            assertThatThrownBy(() -> find(first, "other")).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> attachable(second)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void revocationEndsTheTokenAndItsCertificates() throws Exception {
        Member member = join(token);
        try (Link link = connect(member.credentials())) {
            assertThat(attachable(link)).isNotEmpty();
            commit(new Command.RevokeToken("ci"));
            assertUseless(member, link, "was removed from this swarm");
        }
        assertAdmitsNobody(token);
    }

    @Test
    void expiryEndsTheTokenAndItsCertificatesBeforeAnythingIsCommitted() throws Exception {
        Member member = join(token);
        try (Link link = connect(member.credentials())) {
            swarm.clockOffset = LIFETIME.minusMinutes(5);
            assertThat(attachable(link)).isNotEmpty();
            swarm.clockOffset = LIFETIME;
            assertUseless(member, link, "token ci, with which this node has joined, has expired");
        }
        assertAdmitsNobody(token);
    }

    @Test
    void aRootRotationStopsJoinsAndKeepsTheScopeOfRunningNodes() throws Exception {
        Worker worker = swarm.worker(join(token), "laptop");
        manager.rotateRootCa();
        assertAdmitsNobody(token);

        await(() -> !uncertified().contains("laptop"));
        assertThat(worker.attachableNetworks()).containsExactly("open");
        commit(new Command.RevokeToken("ci"));
        await(worker.contact()::isRemoved);
    }

    private List<String> uncertified() {
        try {
            return manager.uncertified();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
