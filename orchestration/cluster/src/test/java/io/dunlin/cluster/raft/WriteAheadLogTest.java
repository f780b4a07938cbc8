package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WriteAheadLogTest {
    private static final List<String> RECORDS = List.of("one", "", "three");

    private static byte[] file() {
        var file = new ByteArrayOutputStream();
        RECORDS.forEach(each -> file.writeBytes(WriteAheadLog.record(each.getBytes(StandardCharsets.UTF_8))));
        return file.toByteArray();
    }

    private static List<String> read(byte[] file) throws IOException {
        var disk = new SimulatedDisk(new Random(1));
        disk.replace("log", file);
        var records = new ArrayList<String>();
        new WriteAheadLog(disk, "log").scan((_, record) -> records.add(new String(record, StandardCharsets.UTF_8)));
        return records;
    }

    @Test
    void aWholeRecordIsFoundAtAnyDistanceAfterADamagedOne() {
        for (int length = 65_515; length < 65_530; length++) { // around the end of the first block that is searched
            var file = new ByteArrayOutputStream();
            file.writeBytes(WriteAheadLog.record(new byte[length]));
            file.writeBytes(WriteAheadLog.record(new byte[1]));
            byte[] corrupt = file.toByteArray();
            corrupt[100] ^= 1;
            assertThatThrownBy(() -> read(corrupt)).isInstanceOf(CorruptLogException.class);
        }
    }

    @Test
    void aTornTailLeavesEarlierRecordsIntact() throws IOException {
        byte[] file = file();
        assertThat(read(file)).isEqualTo(RECORDS);
        for (int length = 0; length < file.length; length++) {
            List<String> left = read(Arrays.copyOf(file, length));
            assertThat(left).isEqualTo(RECORDS.subList(0, left.size()));
        }
        file[file.length - 1] ^= 1;
        assertThat(read(file)).containsExactly("one", "");
    }

    @Test
    void aDamagedRecordBeforeAnIntactOneIsDataLoss() {
        for (int at = 0; at < WriteAheadLog.record("one".getBytes(StandardCharsets.UTF_8)).length; at++) {
            byte[] file = file();
            file[at] ^= 4;
            assertThatThrownBy(() -> read(file))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageStartingWith("log is corrupt at byte 0, and intact again from byte 15");
        }
    }
}
