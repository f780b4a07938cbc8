package io.dunlin.runners.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OptionMaskTest {
    @Test
    void hidesWholeValuesAndTheirParts() {
        TaskSpec spec = TaskSpec.image("box")
                .set(TaskOption.MOUNT, TaskMount.parse("target=/data,\"volume-opt=o=addr=nas,key=hunter2,pin=un\""))
                .set(TaskOption.LOG_OPT, Map.entry("splunk-token", "8f1c-77aa"));

        assertThat(OptionMask.apply(
                        spec, "mount failed, data: addr=192.0.2.1,key=hunter2,pin=un; xhunter2 un 8f1c-77aa"))
                .isEqualTo("mount failed, data: addr=192.0.2.1,***,***; x*** *** ***");
    }
}
