package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TaskSecretTest {
    @Test
    void parsesDockerSyntax() {
        assertThat(TaskSecret.parse("key")).isEqualTo(new TaskSecret("key", "key", 0, 0, 0444));
        TaskSecret full = TaskSecret.parse("SRC=key, target=/run/secrets/.pgpass,uid=7,gid=8,mode=400");
        assertThat(full).isEqualTo(new TaskSecret("key", ".pgpass", 7, 8, 0400));
        assertThat(TaskSecret.parse(full.toString())).isEqualTo(full);
    }

    @Test
    void rejectsPathTraversalAndInvalidOptions() {
        for (String text : List.of(
                "",
                "a b",
                "a\nb",
                "../key",
                "target=a",
                "source=a,target=..",
                "source=a,target=b/c",
                "source=a,target=/etc/../b",
                "source=a,source=b",
                "source=a,mode=4755",
                "source=a,mode=9",
                "source=a,uid=-1",
                "source=a,uid=root",
                "source=a,owner=1",
                "source=a,")) {
            assertThatThrownBy(() -> TaskSecret.parse(text), "%s", text)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("secret ");
        }
    }

    @Test
    void aSecretReplacesTheOneWithTheSameTarget() {
        TaskSecret next = TaskSecret.parse("source=key2,target=key");
        TaskSpec spec = TaskSpec.program("api").secret(TaskSecret.named("key")).secret(next);
        assertThat(spec.secrets()).containsExactly(next);
        assertThat(spec.noSecret("key2")).isEqualTo(TaskSpec.program("api"));
        assertThatThrownBy(() -> spec.secret(TaskSecret.parse("source=a,target=/etc/a")))
                .hasMessageContaining("a program's secrets are always in /run/secrets");
    }
}
