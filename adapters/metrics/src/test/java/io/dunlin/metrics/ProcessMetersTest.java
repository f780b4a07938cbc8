package io.dunlin.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class ProcessMetersTest {
    @Test
    void aValueThatTheJdkCannotReadIsOmitted() {
        Meter<Object> meter = ProcessMeters.system("process_open_fds", Meter.Kind.GAUGE, "", "Help.", _ -> {
            throw new InternalError("errno: 24 error: Unable to open directory /proc/self/fd");
        });
        var values = new ArrayList<Double>();
        meter.reader().read(ProcessMeters.SOURCE, (value, _) -> values.add(value));
        assertThat(values).isEmpty();
    }
}
