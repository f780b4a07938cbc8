package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.NetworkRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Decodes arbitrary bytes as a network, an address message and a stored ledger. Only the documented exception may be
 * thrown.
 */
class AddressBytesFuzzTest {
    private static final int SUM = Integer.BYTES;

    @FuzzTest
    void anyBytesAreWhatTheySayOrNothing(byte[] input) {
        var bytes = Bytes.wrap(input);
        NetworkRecord.decode(bytes)
                .filter(_ -> input[0] == 1)
                .ifPresent(record ->
                        assertThat(NetworkRecord.decode(record.encode())).contains(record));
        AddressMessage.decode(bytes)
                .ifPresent(message ->
                        assertThat(AddressMessage.decode(message.encode())).contains(message));
        SuccessionRecord.decode(bytes)
                .ifPresent(record ->
                        assertThat(SuccessionRecord.decode(record.encode())).contains(record));
        RetainedRecord.decode(bytes)
                .ifPresent(record ->
                        assertThat(RetainedRecord.decode(record.encode())).contains(record));
        try {
            LedgerFormat.Content content = LedgerFormat.decode(summed(input));
            byte[] again = LedgerFormat.encode(
                    content.networks(), content.allocations(), content.pools().array(), content.local());
            assertThat(again.length).isLessThanOrEqualTo(input.length + SUM);
        } catch (IOException e) {
            assertThat(e.getMessage()).isNotBlank();
        }
    }

    /** Appends a valid checksum, so that the decoder goes on to parse the content. */
    private static byte[] summed(byte[] input) {
        var sum = new CRC32C();
        sum.update(input);
        return ByteBuffer.allocate(input.length + SUM)
                .put(input)
                .putInt((int) sum.getValue())
                .array();
    }
}
