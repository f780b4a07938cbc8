package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.lb.internal.SavedFlow;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlowsFileTest {
    private static final byte[] VERSION_1 = HexFormat.of()
            .parseHex(
                    "444e4c46010000000100100103040a000109040a000102040a000103069c4000501f9003fffffffe000003e87c1a5bda");

    private static SavedFlow flow(String prefix) {
        var path = new SavedFlow.Path(
                4097, IpAddress.parse(prefix + "9"), IpAddress.parse(prefix + "2"), IpAddress.parse(prefix + "3"));
        return new SavedFlow(path, 6, 40_000, 80, 8080, 3, -2, 1000);
    }

    @Test
    void version1StaysReadable() throws IOException {
        assertThat(FlowsFile.decode(VERSION_1)).containsExactly(flow("10.0.1."));
    }

    @Test
    void theLargestFileFitsItsLimit() throws IOException {
        List<SavedFlow> flows = Collections.nCopies(FlowsFile.MAX_FLOWS, flow("fd00::"));
        byte[] file = FlowsFile.encode(flows);
        assertThat(file.length).isLessThanOrEqualTo(FlowsFile.MAX_BYTES);
        assertThat(FlowsFile.decode(file)).isEqualTo(flows);
    }

    @Test
    void anyTruncationOrChangedByteIsRefused() {
        for (int i = 0; i < VERSION_1.length; i++) {
            byte[] cut = Arrays.copyOf(VERSION_1, i);
            byte[] changed = VERSION_1.clone();
            changed[i] ^= 1;
            assertThatThrownBy(() -> FlowsFile.decode(cut)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> FlowsFile.decode(changed)).isInstanceOf(IOException.class);
        }
    }
}
