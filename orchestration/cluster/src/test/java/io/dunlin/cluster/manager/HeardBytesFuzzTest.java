package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.MalformedBytesException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Checks that data received from managers or read from disk is either parsed completely or rejected. */
class HeardBytesFuzzTest {
    private static byte[] book() {
        var book = new AddressBook();
        book.put("m1", "192.0.2.1", 2377, 7);
        book.put("m2", "fd00::1", 2377, 8);
        return book.toBytes();
    }

    private static byte[] again(byte[] book) {
        var read = new AddressBook();
        read.merge(new ByteReader(book));
        return read.toBytes();
    }

    /**
     * Returns the re-encoded bytes, or empty if they are malformed.
     *
     * @param read a function that decodes and re-encodes the bytes
     */
    private static Optional<byte[]> read(byte[] bytes, Function<byte[], byte[]> read) {
        try {
            return Optional.of(read.apply(bytes));
        } catch (MalformedBytesException e) {
            return Optional.empty();
        }
    }

    @Test
    void aTruncatedAddressBookIsRejected() {
        byte[] book = book();
        assertThat(again(book)).isEqualTo(book);
        for (int length = 0; length < book.length; length++) {
            assertThat(read(Arrays.copyOf(book, length), HeardBytesFuzzTest::again))
                    .isEmpty();
        }
    }

    @FuzzTest(maxDuration = "30s")
    void anyBytesAreABookOrNone(byte[] bytes) {
        read(bytes, HeardBytesFuzzTest::again);
    }

    @FuzzTest(maxDuration = "30s")
    void anyBytesAreNewsOrNone(byte[] bytes) {
        read(bytes, each -> Assignments.read(each).toBytes())
                .ifPresent(same -> assertThat(same).isEqualTo(bytes));
    }

    @FuzzTest(maxDuration = "30s")
    void anyBytesAreAnAdmissionOrNone(byte[] bytes) {
        read(bytes, each -> Admission.read(new ByteReader(each)).toBytes())
                .ifPresent(same -> assertThat(same).isEqualTo(bytes));
    }

    @FuzzTest(maxDuration = "30s")
    void anyBytesAreABackupOrNone(byte[] bytes) {
        try {
            assertThat(Backup.read(bytes).toBytes()).isEqualTo(bytes);
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("backup");
        }
    }
}
