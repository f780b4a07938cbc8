package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.AesGcmCipher;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a root CA rotation locks out former managers that kept the old root key, and no other node. */
@Tag("slow")
class FormerManagerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final SecureRandom random = new SecureRandom();

    @TempDir
    private Path directory;

    private LocalHosts hosts;
    private Membership first;

    /** The root CA that every manager stores before the rotation. */
    private RootCa oldRoot;

    @BeforeEach
    void initSwarm() throws IOException {
        hosts = new LocalHosts(directory, "127.138.0");
        first = hosts.init("host1", 1);
        oldRoot = storedRoot(1);
    }

    @AfterEach
    void close() throws IOException {
        hosts.close();
    }

    private RootCa storedRoot(int host) throws IOException {
        return RootCa.read(Files.readString(directory.resolve("host" + host + "/manager/root.pem")));
    }

    private Membership join(int host, Role role) throws IOException {
        return hosts.join("host" + host, host, first.requireManager().token(role), first);
    }

    private static <T> T read(Membership manager, Function<ClusterState, T> query) {
        try {
            return manager.requireManager().read(query);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitVoters(int count) {
        await(() -> first.manager().orElseThrow().quorum().voting().size() == count);
    }

    private void awaitOnly(Membership... nodes) {
        List<String> ids =
                List.of(nodes).stream().map(Membership::node).sorted().toList();
        await(
                () -> read(first, ClusterState::uncertified).toString(),
                () -> read(first, ClusterState::uncertified).equals(ids));
    }

    private void awaitNewRoot(Membership manager) {
        await(() -> read(
                manager,
                state -> state.roots().size() == 1
                        && !oldRoot.hasCertificate(state.roots().getFirst())));
    }

    /** Signs a certificate for a new key with the old root. */
    private Credentials underOldRoot(String node, Role role) throws IOException, GeneralSecurityException {
        KeyPair keys = Keys.generate(random);
        var subject = new Subject(read(first, ClusterState::swarm), node, role);
        byte[] certificate = oldRoot.sign(
                        Keys.signingRequest(keys), subject, Instant.now(), RootCa.DEFAULT_NODE_VALIDITY, random)
                .getEncoded();
        return Credentials.of(keys, certificate, read(first, ClusterState::roots));
    }

    private Link connect(Credentials own) throws IOException, GeneralSecurityException {
        Credentials trusting = own.trust(List.of(
                oldRoot.certificatePem(), read(first, ClusterState::roots).getLast()));
        return Link.connect(first.requireManager().address(), Tls.of(trusting, Clock.systemUTC()), TIMEOUT);
    }

    private ByteReader call(Credentials own, ByteWriter request) throws IOException, GeneralSecurityException {
        try (Link link = connect(own)) {
            return link.call(request.toBytes(), TIMEOUT);
        }
    }

    private static ByteWriter watch() {
        return new ByteWriter()
                .constant(RpcMethod.WATCH)
                .int64(0)
                .byteArray(new byte[0])
                .int64(1)
                .bool(true)
                .int64(VersionedUpdate.NO_VERSION)
                .bool(true)
                .int64(0);
    }

    private void assertLockedOut(Credentials own) throws GeneralSecurityException {
        String newRoot = read(first, ClusterState::roots).getLast();
        for (ByteWriter request : List.of(
                new ByteWriter().constant(RpcMethod.ROOT_KEY).string(newRoot),
                new ByteWriter().constant(RpcMethod.RENEW).byteArray(Keys.signingRequest(own.keys())),
                new ByteWriter().constant(RpcMethod.AGREE).int32(0),
                watch())) {
            assertThatThrownBy(() -> call(own, request))
                    .as(own.subject() + " calls " + new ByteReader(request.toBytes()).constant(RpcMethod.class))
                    .isInstanceOf(IOException.class);
        }
    }

    private void assertOldRootIsWorthless(Membership... nodes) throws IOException, GeneralSecurityException {
        for (Role role : Role.values()) {
            for (Membership node : nodes) {
                assertLockedOut(underOldRoot(node.node(), role));
            }
            assertThatThrownBy(() -> hosts.join("host9", 9, oldRoot.token(role, 0), first))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aRemovedManagerIsLockedOutDuringAndAfterTheRotation() throws Exception {
        Membership second = join(2, Role.MANAGER);
        Membership offline = join(3, Role.MANAGER);
        Membership removed = join(4, Role.MANAGER);
        Membership worker = join(5, Role.WORKER);
        awaitVoters(4);
        Credentials kept = removed.requireManager().credentials();
        assertThat(first.change(new Command.RemoveNode(removed.node(), true))).isEqualTo(Outcome.DONE);
        awaitVoters(3);
        removed.close();
        offline.close();

        try (Link early = connect(underOldRoot(offline.node(), Role.MANAGER))) {
            var _ = early.call(new ByteWriter().constant(RpcMethod.PING).toBytes(), TIMEOUT);
            first.requireManager().rotateRootCa();
            assertThatThrownBy(() -> early.call(watch().toBytes(), TIMEOUT))
                    .hasMessageContaining("does not match the key that the swarm has recorded");
        }
        awaitOnly(offline);
        assertLockedOut(kept);
        assertOldRootIsWorthless(second, offline, worker);
        String newRoot = read(first, ClusterState::nextRoot);
        String sealedKey = read(first, state -> state.encryptedKey(newRoot));
        assertThat(sealedKey).isEmpty();

        Membership back = hosts.resume("host3", 3);
        for (Membership manager : List.of(first, second, back)) {
            awaitNewRoot(manager);
        }
        assertThat(storedRoot(3).toPem()).isEqualTo(storedRoot(1).toPem());
        assertLockedOut(kept);
        assertOldRootIsWorthless(second, offline, worker);
        await(() -> worker.assignments().orElseThrow().view().roots().equals(List.of(newRoot)));
        assertThat(worker.assignments().orElseThrow().gossipKeys())
                .containsExactlyElementsOf(storedRoot(1).gossipKeys(1));
    }

    @Test
    void aDemotedManagerStaysAWorkerAndCannotOpenNewSecrets() throws Exception {
        Membership demoted = join(2, Role.MANAGER);
        awaitVoters(2);
        Credentials kept = demoted.requireManager().credentials();
        String before = first.requireManager().encryptSecret("before", new byte[] {1});
        Command.SealSecretsKey logged =
                read(first, state -> state.secrets().key()).orElseThrow();
        var keptKey = new AesGcmCipher(oldRoot.secretsKeyCipher()
                .decrypt(logged.id(), logged.byRoot().getOrDefault(oldRoot.certificatePem(), "")));
        assertThat(keptKey.decrypt("before", before)).containsExactly(1);
        assertThat(first.change(new Command.SetRole(demoted.node(), Role.WORKER)))
                .isEqualTo(Outcome.DONE);
        awaitVoters(1);
        await(() -> demoted.manager().isEmpty());
        Membership offline = join(3, Role.WORKER);
        offline.close();

        first.requireManager().rotateRootCa();
        awaitOnly(offline);
        String newRoot = read(first, ClusterState::nextRoot);
        assertThatThrownBy(() ->
                        call(kept, new ByteWriter().constant(RpcMethod.ROOT_KEY).string(newRoot)))
                .isInstanceOf(IOException.class);
        assertThat(JoinClient.renew(kept, first.requireManager().address(), random, Clock.systemUTC())
                        .isManager())
                .isFalse();
        String after = first.requireManager().encryptSecret("after", new byte[] {2});
        assertThatThrownBy(() -> keptKey.decrypt("after", after)).isInstanceOf(GeneralSecurityException.class);
        assertThat(read(first, state -> state.secrets().key()).orElseThrow().byRoot())
                .containsOnlyKeys(newRoot);

        assertThat(first.change(new Command.RemoveNode(offline.node(), false))).isEqualTo(Outcome.DONE);
        awaitNewRoot(first);
        assertLockedOut(kept);
        assertThat(demoted.change(new Command.Detach("a", demoted.node(), "web")))
                .isEqualTo(Outcome.DONE);
    }

    @Test
    void aRemovedNodeDoesNotGetTheGossipKeyThatReplacesItsOwn() throws Exception {
        Membership worker = join(2, Role.WORKER);
        await(() -> worker.assignments().isPresent());
        var _ = first.requireManager().probe(Set.of(worker.node())); // the worker is now long-polling for assignments
        assertThat(first.change(new Command.RemoveNode(worker.node(), false))).isEqualTo(Outcome.DONE);
        await(worker::isRemoved);
        assertThat(worker.problem()).contains("was removed from this swarm", "swarm leave");
        assertThat(worker.assignments().orElseThrow().gossipKeys())
                .doesNotContain(oldRoot.gossipKeys(1).getFirst());
    }

    /** This is what retires the key on workers of earlier versions. */
    @Test
    void theManagersWithdrawARemovedNodesGossipKeyWhenTheRotationsAreOver() throws Exception {
        Membership worker = join(2, Role.WORKER);
        Membership removed = join(3, Role.WORKER);
        byte[] old = oldRoot.gossipKeys(0).getFirst();
        assertThat(first.change(new Command.RemoveNode(removed.node(), false))).isEqualTo(Outcome.DONE);
        await(() ->
                worker.assignments().filter(each -> each.view().removals() == 1).isPresent());
        assertThat(worker.assignments().orElseThrow().gossipKeys()).contains(old);

        assertThat(first.change(new Command.ScheduleKeys(Long.MAX_VALUE))).isEqualTo(Outcome.DONE);

        await(() -> worker.assignments().orElseThrow().view().keysDueMillis() == Long.MAX_VALUE);
        assertThat(worker.assignments().orElseThrow().gossipKeys())
                .containsOnly(oldRoot.gossipKeys(1).getFirst());
    }

    @Test
    void managersThatJoinDuringARotationOrMissItsCompletionFollow() throws Exception {
        Membership second = join(2, Role.MANAGER);
        Membership offline = join(4, Role.WORKER);
        offline.close();
        awaitVoters(2);
        first.requireManager().rotateRootCa();
        Membership third = join(3, Role.MANAGER);
        awaitVoters(3);
        awaitOnly(offline);

        third.close();
        assertThat(first.change(new Command.RemoveNode(offline.node(), false))).isEqualTo(Outcome.DONE);
        awaitNewRoot(second);
        Membership back = hosts.resume("host3", 3);
        assertThat(back.change(new Command.CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);
        awaitNewRoot(back);
    }

    @Test
    void theKeyOfAnAbandonedProposalIsDroppedAndDoesNotBlockTheNextRotation() throws Exception {
        assertThat(first.change(new Command.RaiseLevel(ClusterState.NODE_KEYS_LEVEL)))
                .isEqualTo(Outcome.DONE);
        String swarm = read(first, ClusterState::swarm);
        RootCa lost = RootCa.create(swarm, Instant.now(), random);
        assertThat(first.change(new Command.ProposeRoot(lost.certificatePem()))).isEqualTo(Outcome.DONE);
        first.close();
        Path file = directory.resolve("host1/manager/root.pem");
        Files.writeString(
                file,
                oldRoot.withSuccessor(RootCa.create(swarm, Instant.now(), random))
                        .toPem());

        first = hosts.resume("host1", 1);
        long withoutSuccessor = oldRoot.toPem().length();
        await(() -> file.toFile().length() == withoutSuccessor);
        first.requireManager().rotateRootCa();
        awaitNewRoot(first);
    }

    @Test
    void aBackupTakenDuringARotationHasBothRootKeys() throws Exception {
        Membership offline = join(2, Role.WORKER);
        offline.close();
        first.requireManager().rotateRootCa();
        awaitOnly(offline);
        byte[] backup = first.requireManager().backup().toBytes();
        first.close();

        first = hosts.put(Memberships.restore(hosts.setup("host3", 3), hosts.at(3), Backup.read(backup)));
        assertThat(first.change(new Command.RemoveNode(offline.node(), false))).isEqualTo(Outcome.DONE);
        awaitNewRoot(first);
        var _ = join(4, Role.WORKER);
    }

    /**
     * Before format level 6, each renewal generated a new key, so a node's ID may not be derived from its current key.
     */
    @Test
    void aKeyFromAnEarlierVersionIsRecordedAndItsNodeMayRenewWithAnother() throws Exception {
        Membership worker = join(2, Role.WORKER);
        worker.close();
        Credentials legacy = underOldRoot(worker.node(), Role.WORKER);
        var _ = call(legacy, watch());
        // The leader raises the level further within a second.
        assertThat(read(first, ClusterState::level)).isGreaterThanOrEqualTo(ClusterState.NODE_KEYS_LEVEL);

        first.requireManager().rotateRootCa();
        assertLockedOut(underOldRoot(worker.node(), Role.WORKER));
        KeyPair keys = Keys.generate(random);
        Admission admission = Admission.read(
                call(legacy, new ByteWriter().constant(RpcMethod.RENEW).byteArray(Keys.signingRequest(keys))));
        var _ = call(Credentials.of(keys, admission.certificate(), admission.roots()), watch());
        awaitNewRoot(first);
    }

    @Test
    void theOldRootCannotSupplyTheFirstKeyOfANodeThatIsRecordedAsOld() throws Exception {
        var old = NodeEntry.of("old", "old", Role.WORKER, ClusterState.SECRETS_LEVEL, 0);
        assertThat(first.change(new Command.AddNode(old, ""))).isEqualTo(Outcome.DONE);
        first.requireManager().rotateRootCa();

        Credentials forged = underOldRoot(old.id(), Role.WORKER);
        assertThatThrownBy(() -> call(forged, watch())).hasMessageContaining("does not match the key");
        assertLockedOut(forged);
    }

    @Test
    void aRotationThatAnEarlierVersionBeganCompletes() throws Exception {
        Membership second = join(2, Role.MANAGER);
        awaitVoters(2);
        RootCa next = RootCa.create(read(first, ClusterState::swarm), Instant.now(), random);
        assertThat(first.change(new Command.RaiseLevel(2))).isEqualTo(Outcome.DONE);
        assertThat(first.change(new Command.ReplaceRoot(next.certificatePem(), oldRoot.encryptNextKey(next, random))))
                .isEqualTo(Outcome.DONE);
        awaitNewRoot(first);
        awaitNewRoot(second);
        assertThat(storedRoot(2).toPem()).isEqualTo(next.toPem());
        var _ = join(3, Role.WORKER);
    }
}
