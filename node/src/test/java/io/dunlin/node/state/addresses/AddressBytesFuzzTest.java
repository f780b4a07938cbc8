package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RecordWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Decodes arbitrary bytes as a network, a message and a state file of each version. Only the documented exception may be thrown. */
class AddressBytesFuzzTest {
    @FuzzTest
    void anyBytesAreWhatTheySayOrNothing(byte[] input) {
        check(input);
    }

    /** Changes the messages and files of a simulation at random. A host must also survive each message that still decodes. */
    @Test
    void damagedMessagesAndFilesAreWhatTheySayOrNothing() {
        var world = new World(1);
        var samples = new ArrayList<byte[]>();
        world.tap = message -> samples.add(message.array());
        List<SimulatedHost> hosts = Scenario.cluster(world, 3);
        hosts.forEach(host -> List.of(host.name + ".web", "vip:web").forEach(holder -> host.attach("a", holder)));
        world.run(3);
        world.tap = _ -> {};
        byte[] file = hosts.getFirst().disk.content;
        samples.add(Arrays.copyOfRange(file, Journal.MAGIC.length + 9, file.length));
        for (int i = 0; i < 5000; i++) {
            byte[] damaged = world.any(samples).clone();
            damaged[world.random.nextInt(damaged.length)] = (byte) world.random.nextInt();
            byte[] input = i % 10 == 0 ? Arrays.copyOf(damaged, world.random.nextInt(damaged.length)) : damaged;
            check(input);
            hosts.forEach(host -> host.protocol.onMessage(Bytes.wrap(input)));
        }
    }

    private static void check(byte[] input) {
        var bytes = Bytes.wrap(input);
        NetworkRecord.decode(bytes)
                .ifPresent(record ->
                        assertThat(NetworkRecord.decode(record.encode())).contains(record));
        AddressMessageFormat.decode(bytes)
                .ifPresent(message -> assertThat(AddressMessageFormat.decode(AddressMessageFormat.encode(message))
                                .map(AddressMessage::body))
                        .contains(message.body()));
        for (int version = 1; version <= Journal.VERSION; version++) {
            try {
                new StoredState(new MemoryDisk(), new ErrorLog("n")).load("n", Optional.of(file(version, bytes)));
            } catch (IOException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }

    /** Adds a valid header and checksum, so that the decoder goes on to parse the content. */
    private static byte[] file(int version, Bytes content) {
        var out = new RecordWriter().raw(Bytes.wrap(Journal.MAGIC)).number(version, 1);
        if (version == Journal.VERSION) {
            out.number(content.length(), 4).number(~content.length(), 4);
        }
        byte[] summed = version == Journal.VERSION
                ? content.array()
                : out.raw(content).bytes().array();
        return (version == Journal.VERSION ? out.raw(content) : out)
                .number(Journal.checksum(summed, 0, summed.length), 4)
                .bytes()
                .array();
    }
}
