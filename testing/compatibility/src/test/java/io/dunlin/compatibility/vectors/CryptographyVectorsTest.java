package io.dunlin.compatibility.vectors;

import static io.dunlin.compatibility.vectors.Internals.call;
import static io.dunlin.compatibility.vectors.Internals.construct;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.identity.AesGcmCipher;
import io.dunlin.cluster.identity.Certificates;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.ExchangeProof;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.RootCa;
import io.dunlin.cluster.identity.Subject;
import io.dunlin.cluster.state.Role;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.PacketCodec;
import io.dunlin.ipsec.EspSeal;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.aead.AeadEngines;
import io.dunlin.ipsec.exchange.Fragments;
import io.dunlin.ipsec.exchange.HybridKem;
import io.dunlin.ipsec.internal.KeyDerivation;
import io.dunlin.ipsec.rotation.internal.KeyId;
import io.dunlin.ipsec.wire.EspHeader;
import io.dunlin.kubernetes.pairs.Workload;
import io.dunlin.links.envelope.PortFrameCodec;
import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.streams.ByteStream;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/**
 * Checks that the product computes the test vectors of docs/internals/cryptography.md. A difference means that nodes of
 * this build cannot communicate with released ones, or cannot read their data.
 */
class CryptographyVectorsTest {
    private static final int UDP = 17;
    private static final int TAG_LENGTH = 16;
    private static final int X25519_LENGTH = 32;

    @Test
    void espPacketsMatch() throws IOException {
        for (TestVector v : TestVector.of("esp")) {
            byte[] payload = v.bytes("payload");
            var memory = Memory.allocate(EspSeal.sealedLength(payload.length));
            memory.put(EspHeader.LENGTH, payload);
            var spi = new Spi((int) v.number("spi"));
            var sa = new OutboundSa(spi, new SaKey(v.bytes("sa_key")), true, v.number("sequence"), 1, 0);
            try (var seal = new EspSeal(sa, AeadEngines.loadBest())) {
                seal.seal(memory, EspHeader.LENGTH, payload.length, 0, seal.take(1), UDP);
            }
            v.check("packet", memory.toArray());
        }
    }

    @Test
    void aNodeFetchesAnAnnouncedKeyAndAcceptsItsGrant() throws IOException {
        for (TestVector v : TestVector.of("rotation")) {
            try (var responder = new Responder(v)) {
                responder.receive(v.bytes("status"));
                assertThat(responder.sent).contains(v.bytes("fetch"));
                responder.receive(v.bytes("grant"));
                assertThat(responder.rotation.ring().newest())
                        .isEqualTo(new KeyId(v.number("epoch"), v.number("key_tag")));
                assertThat(responder.rotation.ring().dueMillis()).isEqualTo(v.number("next_rotation"));
            }
        }
    }

    @Test
    void aKeyExchangeYieldsTheReplyAndTheKeys() throws Exception {
        for (TestVector v : TestVector.of("exchange")) {
            try (var responder = new Responder(v);
                    HybridKem.Initiator initiator = initiator(v)) {
                responder.receiveClusterKey();
                byte[] anyProof = {1};
                byte[] request = concat(v.bytes("request_header"), initiator.share(), anyProof);
                Fragments.split(request, Fragments.MAX_LENGTH).forEach(responder::receive);

                var fragments = new Fragments();
                byte[] reply = responder.sent.stream()
                        .filter(Fragments::isFragment)
                        .flatMap(fragment -> Optional.ofNullable(fragments.add(fragment)).stream())
                        .findFirst()
                        .orElseThrow();
                int share = reply.length - HybridKem.RESPONDER_SHARE_LENGTH;
                v.check("reply_header", Arrays.copyOf(reply, share));
                v.check("mlkem_ciphertext", Arrays.copyOfRange(reply, share, reply.length - X25519_LENGTH));
                v.check("hybrid_secret", initiator.finish(Arrays.copyOfRange(reply, share, reply.length)));
                // The reply's transcript includes the request's.
                v.check("reply_transcript", responder.signed.getFirst());
                assertThat(List.of(
                                responder.inboundKey().reveal(),
                                keyFromPairKey(v).reveal()))
                        .containsOnly(v.text("initiators_sa_key"));
            }
        }
    }

    private static HybridKem.Initiator initiator(TestVector v) {
        return new HybridKem(v.random("mlkem_seed", "initiator_private")).initiate();
    }

    private static SaKey keyFromPairKey(TestVector v) {
        return KeyDerivation.derive(
                v.bytes("pair_key"),
                v.number("epoch"),
                v.text("initiator"),
                v.text("responder"),
                v.bytes("initiator_boot"),
                v.bytes("responder_boot"));
    }

    @Test
    void aSignedStatusIsAnsweredWithATaggedMessage() throws Exception {
        for (TestVector v : TestVector.of("messages")) {
            try (var responder = new Responder(v, true)) {
                responder.receive(v.bytes("initiators_body"));
                v.check("body_digest", responder.verified.getFirst());
                assertThat(responder.sent).contains(v.bytes("responders_tagged_fetch"));
            }
            byte[] share =
                    new HybridKem(v.random("responder_private")).messageKeys().share();
            v.check(
                    "message_key",
                    new HybridKem(v.random("initiator_private")).messageKeys().agree(share));
        }
    }

    @Test
    void aProofVerifiesOnlyForItsDigest() throws Exception {
        for (TestVector v : TestVector.of("signatures")) {
            var record = ByteBuffer.wrap(v.bytes("record"));
            var digest =
                    (byte[]) call(NodeRecordSigner.class, "digest", v.text("name"), v.number("generation"), record);
            v.check("record_digest", digest);
            RootCa root = root(v);
            assertThat(Certificates.keyDigest(root.certificate())).isEqualTo(v.text("node_id"));

            Credentials verifier = anyNodeOf(root);
            assertThat(ExchangeProof.verify(verifier, v.text("node_id"), digest, v.bytes("proof")))
                    .isTrue();
            digest[0]++;
            assertThat(ExchangeProof.verify(verifier, v.text("node_id"), digest, v.bytes("proof")))
                    .isFalse();
        }
    }

    private static Credentials anyNodeOf(RootCa root) throws Exception {
        var random = new SecureRandom();
        KeyPair keys = Keys.generate(random);
        var subject = new Subject("swarm", "node", Role.WORKER);
        X509Certificate issued =
                root.sign(Keys.signingRequest(keys), subject, Instant.EPOCH, Duration.ofDays(1), random);
        return Credentials.of(keys, issued.getEncoded(), List.of(root.certificatePem()));
    }

    @Test
    void gossipKeysAndMessagesMatch() throws Exception {
        for (TestVector v : TestVector.of("gossip")) {
            try (var responder = new Responder(v);
                    var joinKeys = KeyRing.of(v.bytes("join_key"));
                    var rotating = KeyRing.of(v.bytes("rotating_key"))) {
                responder.receiveClusterKey();
                assertThat(rotatingKeys(responder, joinKeys)).containsExactly(v.bytes("rotating_key"));
                assertThat(call(rotating.primary(), "id"))
                        .isEqualTo(ByteBuffer.wrap(v.bytes("key_id")).getLong());

                var packets = new PacketCodec(v.text("label"), rotating, false, v.random("nonce"));
                assertThat(packets.encode(List.of(v.bytes("text")), false)).endsWith(v.bytes("message"));

                var envelopes = new PortFrameCodec(v.text("label"), joinKeys);
                byte[] frame = concat(v.bytes("envelope"), new byte[TAG_LENGTH]);
                v.check("envelope_tag", (byte[]) call(envelopes, "tag", joinKeys.primary(), frame));
            }
        }
    }

    /** Returns the gossip keys that a node with the responder's key ring installs. */
    private static List<byte[]> rotatingKeys(Responder responder, KeyRing joinKeys) throws Exception {
        var installed = new ArrayList<byte[]>();
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().equals("installGossipKeys")) {
                ((List<?>) arguments[0]).forEach(key -> installed.add(((byte[]) key).clone()));
            }
            return joinKeys.keys();
        };
        Object node = Proxy.newProxyInstance(
                ClusterKeys.class.getClassLoader(), new Class<?>[] {ClusterKeys.Node.class}, handler);
        var _ = call(construct("io.dunlin.node.state.keys.GossipKeys", node), "install", responder.rotation.ring());
        return installed;
    }

    @Test
    void bothEndsOfALinkSendTheExpectedBytes() throws IOException {
        for (TestVector v : TestVector.of("link")) {
            KeyRing keys = v.text("join_key").isEmpty() ? null : KeyRing.of(v.bytes("join_key"));
            var dialer =
                    new Handshake(v.text("initiator"), v.text("label"), keys, v.random("initiator_private"), () -> 0);
            var toServer = new ScriptedStream(v.bytes("from_server"));
            Handshake.Session client = dialer.dial(toServer, (int) v.number("kind"));
            dialer.confirm(toServer, client);
            v.check("from_client", toServer.written.toByteArray());
            v.check("clients_next_frame", client.sending().encrypt(v.bytes("text")));

            SecureRandom random = v.random("nonce", "responder_private");
            var toClient = new ScriptedStream(v.bytes("from_client"));
            Handshake.Session server = new Handshake(v.text("responder"), v.text("label"), keys, random, () -> 0)
                    .accept(toClient, () -> true);
            v.check("from_server", toClient.written.toByteArray());
            if (keys != null) {
                v.check("clients_key_proof", client.proofs().refresh().orElseThrow());
                v.check("servers_key_proof", server.proofs().refresh().orElseThrow());
            }
        }
    }

    @Test
    void pathTicketsAndFramesMatch() throws Exception {
        for (TestVector v : TestVector.of("path")) {
            String type = "io.dunlin.node.nat.traversal.KeyExchange";
            Object own = construct(type, v.text("initiator"), v.random("initiator_private"));
            Object peer = construct(type, v.text("responder"), v.random("responder_private"));
            var peerKey = ByteBuffer.wrap((byte[]) call(peer, "publicKey"));
            Object keys = ((Optional<?>) call(own, "agree", v.text("responder"), peerKey)).orElseThrow();
            assertThat(call(call(keys, "out"), "ticket"))
                    .isEqualTo(ByteBuffer.wrap(concat(new byte[1], v.bytes("initiators_ticket")))
                            .getLong());

            Object cipher = construct("io.dunlin.node.nat.traversal.FrameCipher", NodeIds.of(v.text("initiator")));
            v.check("initiators_frame", (byte[])
                    call(cipher, "encrypt", call(cipher, "newSession", keys), v.bytes("text")));
        }
    }

    @Test
    void theKeysOfTwoPodsMatch() throws Exception {
        for (TestVector v : TestVector.of("pods")) {
            try (HybridKem.Initiator initiator = initiator(v);
                    var keys = KeyRing.of(v.bytes("join_key"))) {
                HybridKem.Response response =
                        new HybridKem(v.random("responder_private", "mlkem_randomness")).respond(initiator.share());
                var workload = new Workload("", "", "", Map.of());
                LongSupplier clock = () -> 0;
                LongSupplier vmGeneration = () -> 0;
                Object handshake = construct(
                        "io.dunlin.kubernetes.pairs.SessionHandshake",
                        workload,
                        IpAddress.parse("127.0.0.1"),
                        1500,
                        keys,
                        clock,
                        vmGeneration);
                Object dialer = call(handshake, "hello", (Object) initiator.share());
                Object acceptor = call(handshake, "hello", (Object) response.share());
                Object session = call(handshake, "open", null, true, dialer, acceptor, response.secret());
                assertThat(keyOf(call(session, "outbound", 0))).isEqualTo(v.text("dialers_sa_key"));
                assertThat(keyOf(call(session, "inbound"))).isEqualTo(v.text("acceptors_sa_key"));
            }
        }
    }

    private static String keyOf(Object association) throws ReflectiveOperationException {
        return ((SaKey) call(call(association, "sa"), "key")).reveal();
    }

    @Test
    void whatDerivesFromTheRootKeyMatches() throws Exception {
        for (TestVector v : TestVector.of("swarm")) {
            RootCa root = root(v);
            int rotations = (int) v.number("rotations");
            assertThat(root.token(Role.WORKER, rotations).format()).isEqualTo(v.text("worker_token"));
            assertThat(root.token(Role.MANAGER, rotations).format()).isEqualTo(v.text("manager_token"));
            assertThat(root.interimToken(root, Role.WORKER, rotations).format())
                    .isEqualTo(v.text("interim_worker_token"));
            v.check("join_key", root.gossipKeys((int) v.number("removals")).getFirst());
            assertThat(root.secretsKeyCipher().encrypt(v.text("data_key_id"), v.bytes("data_key"), v.random("nonce")))
                    .isEqualTo(v.text("stored_keys"));
            assertThat(new AesGcmCipher(v.bytes("data_key"))
                            .encrypt(v.text("name"), v.bytes("text"), v.random("nonce")))
                    .isEqualTo(v.text("stored_secret"));
        }
    }

    private static RootCa root(TestVector v) throws IOException {
        return RootCa.read(pem("CERTIFICATE", v.bytes("certificate")) + pem("PRIVATE KEY", v.bytes("root_key")));
    }

    private static String pem(String type, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(type, Base64.getEncoder().encodeToString(der), type);
    }

    @Test
    void theKeyMessagesOfAnEndpointMatch() throws Exception {
        for (TestVector v : TestVector.of("endpoint")) {
            Object cipher = construct(
                    "io.dunlin.ipsec.endpoint.ControlCipher", v.text("initiator"), v.bytes("secret"), v.random("salt"));
            v.check("initiators_datagram", (byte[]) call(cipher, "encrypt", v.text("responder"), v.bytes("text")));
        }
    }

    private static byte[] concat(byte[]... parts) {
        var whole = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(whole::writeBytes);
        return whole.toByteArray();
    }

    /** Plays the peer's side of a connection, and records this side. */
    private static final class ScriptedStream implements ByteStream {
        private final ByteBuffer script;
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();

        ScriptedStream(byte[] script) {
            this.script = ByteBuffer.wrap(script);
        }

        @Override
        public int read(ByteBuffer target) {
            target.put(script.get());
            return 1;
        }

        @Override
        public boolean write(ByteBuffer source) {
            while (source.hasRemaining()) {
                written.write(source.get());
            }
            return true;
        }
    }
}
