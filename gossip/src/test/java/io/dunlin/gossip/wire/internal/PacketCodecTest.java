package io.dunlin.gossip.wire.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Message.Nack;
import io.dunlin.gossip.wire.internal.Message.User;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PacketCodecTest {
    private static final List<Message> THREE =
            List.of(new Nack(1), new User(Bytes.utf8("aaaaaaaaaaaaaaaaaaaaaaaa")), new Nack(3));

    private final List<Message> out = new ArrayList<>();

    /** Returns every combination of label, key and compression, for both encryption versions. */
    static Stream<PacketCodec> codecs() {
        var codecs = new ArrayList<PacketCodec>();
        for (String label : new String[] {"", "blue", "x".repeat(255)}) {
            for (int keyLength : new int[] {0, 16, 24, 32}) {
                for (boolean compress : new boolean[] {false, true}) {
                    KeyRing ring = keyLength == 0
                            ? null
                            : KeyRing.of("k".repeat(keyLength).getBytes(UTF_8));
                    var codec = new PacketCodec(label, ring, compress, new Random(1));
                    codecs.add(codec);
                    codecs.add(codec.withProtocol(1));
                }
            }
        }
        return codecs.stream();
    }

    @Property(tries = 300)
    void roundTrips(@ForAll("messages") List<Message> messages, @ForAll boolean crc, @ForAll Random random) {
        List<PacketCodec> codecs = codecs().toList();
        PacketCodec codec = codecs.get(random.nextInt(codecs.size()));
        byte[] packet = codec.encode(encoded(messages), crc);
        var decoded = new ArrayList<Message>();
        assertThat(codec.decode(packet, (each, _) -> decoded.add(each))).isNull();
        assertThat(decoded).isEqualTo(messages);
        int alone =
                encoded(messages).stream().mapToInt(message -> message.length).sum();
        int compound =
                messages.size() == 1 ? 0 : PacketCodec.COMPOUND_HEADER + PacketCodec.COMPOUND_PART * messages.size();
        assertThat(packet.length).isLessThanOrEqualTo(alone + compound + codec.overhead());
    }

    @Provide
    Arbitrary<List<Message>> messages() {
        return RandomMessages.inPackets().list().ofMinSize(1).ofMaxSize(20);
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void rejectsTruncationAtEveryLength(PacketCodec codec) {
        for (boolean crc : new boolean[] {false, true}) {
            byte[] packet = codec.encode(encoded(THREE), crc);
            for (int length = 0; length < packet.length; length++) {
                out.clear();
                assertThat(codec.decode(Arrays.copyOf(packet, length), (each, _) -> out.add(each)))
                        .isNotNull();
                assertThat(out).isEqualTo(THREE.subList(0, out.size()));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachByteOfAnEncryptedPacketIsProtected(int protocol) {
        var codec = new PacketCodec(
                        "blue",
                        KeyRing.of(
                                "k".repeat(16).getBytes(UTF_8), "k".repeat(32).getBytes(UTF_8)),
                        true,
                        new Random(1))
                .withProtocol(protocol);
        int version = 2 + "blue".length();
        byte[] packet = codec.encode(encoded(THREE), true);
        for (int i = 0; i < packet.length; i++) {
            for (int bit = i == version ? 1 : 0; bit < 8; bit++) {
                packet[i] ^= (byte) (1 << bit);
                assertThat(codec.decode(packet, (each, _) -> out.add(each)))
                        .isIn(Refused.WRONG_LABEL, Refused.NO_KEY_FITS, Refused.NOT_ENCRYPTED);
                packet[i] ^= (byte) (1 << bit);
            }
        }
        assertThat(out).isEmpty();
        assertThat(codec.decode(packet, (each, _) -> out.add(each))).isNull();
    }

    /**
     * Documents a weakness of memberlist's format: if the version byte is changed, the packet still authenticates, but
     * its padding is read as plaintext.
     */
    @Test
    void theVersionOfTheEncryptionIsNotProtected() {
        var ring = KeyRing.of("k".repeat(16).getBytes(UTF_8));
        var padding = new PacketCodec("", ring, false, new Random(1)).withProtocol(1);
        byte[] packet = padding.encode(List.of(MessageCodec.encode(new User(Bytes.utf8("123456789")))), false);
        packet[0] = Encryption.PLAIN;
        assertThat(padding.decode(packet, (each, _) -> out.add(each))).isNull();
        assertThat(out).containsExactly(new User(Bytes.utf8("123456789\6\6\6\6\6\6")));
        packet = new PacketCodec("", ring, false, new Random(2)).encode(encoded(THREE), false);
        packet[0] = Encryption.PADDED;
        assertThat(padding.decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.MALFORMED);
    }

    @Test
    void eachByteOfAPacketWithCrcIsChecked() {
        PacketCodec codec = plain();
        byte[] packet = codec.encode(encoded(THREE), true);
        for (int i = 1; i < packet.length; i++) {
            packet[i] ^= 1;
            assertThat(codec.decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.BAD_CRC);
            packet[i] ^= 1;
        }
        assertThat(out).isEmpty();
    }

    /** The standard check value of CRC-32 for "123456789" is cbf43926. */
    @Test
    void theCrcIsTheOneOfIeee8023() {
        byte[] user = MessageCodec.encode(new User(Bytes.utf8("123456789")));
        byte[] packet = plain().encode(List.of(user), true);
        var crc = new CRC32();
        crc.update("123456789".getBytes(US_ASCII));
        assertThat(crc.getValue()).isEqualTo(0xcbf43926L);
        crc.reset();
        crc.update(user);
        assertThat(HexFormat.of().toHexDigits((int) crc.getValue()))
                .isEqualTo(HexFormat.of().formatHex(packet, 1, 5));
    }

    @Test
    void singleMessageNeedsNoEnvelope() {
        byte[] message = MessageCodec.encode(new Nack(7));
        assertThat(plain().encode(List.of(message), false)).isSameAs(message);
        assertThat(new PacketCodec("", null, true, new Random(1)).encode(List.of(message), false))
                .isSameAs(message); // compression would make it longer
    }

    @Test
    void compressionIsUsedOnlyWhereItMakesThePacketShorter() {
        var codec = new PacketCodec("", null, true, new Random(1));
        for (int length = 0; length < 300; length++) {
            byte[] message = MessageCodec.encode(new User(Bytes.wrap(new byte[length])));
            byte[] packet = codec.encode(List.of(message), false);
            assertThat(packet.length).isLessThanOrEqualTo(message.length);
            assertThat(packet[0] == MessageType.COMPRESSED).isEqualTo(packet.length < message.length);
            assertThat(plain().decode(packet, (each, _) -> out.add(each))).isNull();
            assertThat(out).endsWith(new User(Bytes.wrap(new byte[length])));
        }
    }

    @Test
    void labelsMustBeEqual() {
        byte[] none = plain().encode(encoded(THREE), false);
        byte[] blue = labelled("blue").encode(encoded(THREE), false);
        assertThat(labelled("blue").decode(blue, (each, _) -> out.add(each))).isNull();
        assertThat(out).isEqualTo(THREE);
        assertThat(plain().decode(blue, (each, _) -> out.add(each))).isEqualTo(Refused.WRONG_LABEL);
        assertThat(labelled("blue").decode(none, (each, _) -> out.add(each))).isEqualTo(Refused.WRONG_LABEL);
        assertThat(labelled("blu").decode(blue, (each, _) -> out.add(each))).isEqualTo(Refused.WRONG_LABEL);
        assertThat(labelled("blues").decode(blue, (each, _) -> out.add(each))).isEqualTo(Refused.WRONG_LABEL);
        assertThat(labelled("grey").decode(blue, (each, _) -> out.add(each))).isEqualTo(Refused.WRONG_LABEL);
        assertThat(plain().decode(new byte[] {(byte) MessageType.LABEL, 0, 8}, (each, _) -> out.add(each)))
                .isEqualTo(Refused.WRONG_LABEL);
        assertThat(out).isEqualTo(THREE);
    }

    /**
     * Checks the layout with the JDK's cipher, following memberlist's description: magic, length and label, then
     * version, nonce, ciphertext and tag, with the label as authenticated data.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "blue"})
    void packetLayoutMatchesMemberlist(String label) throws GeneralSecurityException {
        byte[] message = MessageCodec.encode(new Nack(1));
        byte[] text = label.getBytes(US_ASCII);
        byte[] header = label.isEmpty() ? new byte[0] : new byte[] {(byte) 244, 4, 'b', 'l', 'u', 'e'};
        assertThat(labelled(label).encode(List.of(message), false)).isEqualTo(concat(header, message));

        byte[] key = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16};
        byte[] packet = new PacketCodec(label, KeyRing.of(key), false, new Random(1)).encode(List.of(message), false);
        byte[] nonce = Arrays.copyOfRange(packet, header.length + 1, header.length + 13);
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
        cipher.updateAAD(text);
        assertThat(packet).isEqualTo(concat(header, new byte[] {1}, nonce, cipher.doFinal(message)));
    }

    static byte[] concat(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    @Test
    void theLabelIsAuthenticated() {
        byte[] key = "k".repeat(16).getBytes(UTF_8);
        byte[] red = new PacketCodec("red", KeyRing.of(key), false, new Random(1)).encode(encoded(THREE), false);
        red[2] = 'b';
        assertThat(new PacketCodec("bed", KeyRing.of(key), false, new Random(1))
                        .decode(red, (each, _) -> out.add(each)))
                .isEqualTo(Refused.NO_KEY_FITS);
    }

    @Test
    void aLabelHas255BytesAtMost() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> labelled("é".repeat(128)))
                .withMessage("label of 256 bytes is too long: the maximum is 255");
    }

    @Test
    void plaintextIsRejectedWithAKeyRing() {
        var keyed = new PacketCodec("", KeyRing.of("k".repeat(16).getBytes(UTF_8)), false, new Random(1));
        assertThat(keyed.decode(plain().encode(encoded(THREE), false), (each, _) -> out.add(each)))
                .isEqualTo(Refused.NOT_ENCRYPTED);
        assertThat(keyed.decode(plain().encode(encoded(THREE), true), (each, _) -> out.add(each)))
                .isEqualTo(Refused.NOT_ENCRYPTED);
        assertThat(out).isEmpty();
    }

    @Test
    void ciphertextIsRejectedWithoutAKeyRing() {
        byte[] packet = new PacketCodec("", KeyRing.of("k".repeat(16).getBytes(UTF_8)), false, new Random(1))
                .encode(encoded(THREE), false);
        assertThat(plain().decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.MALFORMED);
        assertThat(out).isEmpty();
    }

    @Test
    void decryptionFailsWithoutTheKey() {
        byte[] packet = new PacketCodec("", KeyRing.of("k".repeat(16).getBytes(UTF_8)), false, new Random(1))
                .encode(encoded(THREE), false);
        var other = new PacketCodec(
                "", KeyRing.of("k".repeat(32).getBytes(UTF_8), "k".repeat(24).getBytes(UTF_8)), false, new Random(1));
        assertThat(other.decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.NO_KEY_FITS);
        assertThat(out).isEmpty();
    }

    @Test
    void closedRingNeitherEncryptsNorDecrypts() {
        KeyRing ring = KeyRing.of("k".repeat(16).getBytes(UTF_8));
        var codec = new PacketCodec("", ring, false, new Random(1));
        byte[] packet = codec.encode(encoded(THREE), false);
        ring.close();
        assertThat(codec.decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.NO_KEY_FITS);
        assertThatIllegalStateException().isThrownBy(() -> codec.encode(encoded(THREE), false));
        assertThat(out).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-128, -1, 0, 1, 15, 16, 17, 20})
    void paddingIsOfOneToSixteenBytes(int padding) {
        var text = new byte[16];
        text[0] = MessageType.USER;
        Arrays.fill(text, Math.clamp(16 - padding, 0, 15), 16, (byte) padding);
        assertThat(decodePadded(text))
                .isEqualTo(
                        padding == 16 ? Refused.TRUNCATED : padding == 1 || padding == 15 ? null : Refused.MALFORMED);
        assertThat(decodePadded(new byte[0])).isEqualTo(Refused.TRUNCATED);
    }

    @Test
    void allBytesOfPaddingAreEqual() {
        var text = new byte[16];
        text[0] = MessageType.USER;
        Arrays.fill(text, 13, 16, (byte) 3);
        assertThat(decodePadded(text)).isNull();
        assertThat(out).containsExactly(new User(Bytes.wrap(new byte[12])));
        text[13] = 2;
        assertThat(decodePadded(text)).isEqualTo(Refused.MALFORMED);
    }

    /** Encrypts without padding, and then decodes the packet as if it were padded. */
    private @Nullable Refused decodePadded(byte[] text) {
        var codec = new PacketCodec("", KeyRing.of("k".repeat(16).getBytes(UTF_8)), false, new Random(1));
        byte[] packet = codec.encode(List.of(text), false);
        packet[0] = Encryption.PADDED;
        return codec.decode(packet, (each, _) -> out.add(each));
    }

    @Test
    void aPartThatIsRefusedDoesNotSpoilTheOthers() {
        byte[] unknown = {99};
        byte[] broken = {MessageType.ACK, 5};
        byte[] first = MessageCodec.encode(THREE.get(0));
        byte[] last = MessageCodec.encode(THREE.get(2));
        byte[] packet = plain().encode(List.of(first, unknown, broken, last), false);
        assertThat(plain().decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.UNKNOWN_TYPE);
        assertThat(out).containsExactly(THREE.get(0), THREE.get(2));
    }

    @Test
    void anEmptyPartIsTruncated() {
        byte[] packet = plain().encode(List.of(new byte[0], MessageCodec.encode(new Nack(2))), false);
        assertThat(plain().decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.TRUNCATED);
        assertThat(out).containsExactly(new Nack(2));
    }

    @Test
    void emptyCompoundYieldsNoMessages() {
        assertThat(plain().decode(new byte[] {MessageType.COMPOUND, 0}, (each, _) -> out.add(each)))
                .isNull();
        assertThat(out).isEmpty();
    }

    @Test
    void otherCompressionIsReportedAsUnsupported() {
        byte[] packet = new Compression().compress(MessageCodec.encode(new Nack(1)));
        int algorithm = 2 + Field.ALGO.encoded().length;
        assertThat(packet[algorithm]).isZero();
        packet[algorithm] = 1;
        assertThat(plain().decode(packet, (each, _) -> out.add(each))).isEqualTo(Refused.UNSUPPORTED_COMPRESSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {MessageType.PUSH_PULL, MessageType.ENCRYPTED, MessageType.REFUSAL, 14, 255})
    void typesThatHaveNoPlaceInAPacketAreRefused(int type) {
        assertThat(plain().decode(new byte[] {(byte) type, (byte) 0x80}, (each, _) -> out.add(each)))
                .isEqualTo(Refused.UNKNOWN_TYPE);
    }

    @Test
    void crcIsValidOnlyAsTheOutermostEnvelope() {
        byte[] checked = plain().encode(encoded(THREE), true);
        assertThat(plain().decode(plain().encode(List.of(checked, checked), false), (each, _) -> out.add(each)))
                .isEqualTo(Refused.UNKNOWN_TYPE);
        assertThat(plain().decode(new byte[] {MessageType.CRC, 0, 0, 0}, (each, _) -> out.add(each)))
                .isEqualTo(Refused.TRUNCATED);
        assertThat(out).isEmpty();
    }

    @Test
    void reportsItsOverhead() {
        KeyRing ring = KeyRing.of("k".repeat(16).getBytes(UTF_8));
        assertThat(plain().overhead()).isEqualTo(5);
        assertThat(labelled("blue").overhead()).isEqualTo(5 + 6);
        assertThat(new PacketCodec("", ring, true, new Random(1)).overhead()).isEqualTo(5 + 29);
        assertThat(new PacketCodec("", ring, true, new Random(1))
                        .withProtocol(1)
                        .overhead())
                .isEqualTo(5 + 45);
        assertThat(new PacketCodec("", ring, true, new Random(1))
                        .withProtocol(5)
                        .overhead())
                .isEqualTo(5 + 29);
    }

    private static PacketCodec plain() {
        return new PacketCodec("", null, false, new Random(1));
    }

    private static PacketCodec labelled(String label) {
        return new PacketCodec(label, null, false, new Random(1));
    }

    private static List<byte[]> encoded(List<Message> messages) {
        return messages.stream().map(MessageCodec::encode).toList();
    }
}
