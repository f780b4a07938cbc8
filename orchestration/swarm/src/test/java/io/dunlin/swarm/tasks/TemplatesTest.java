package io.dunlin.swarm.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TemplatesTest {
    private static final TaskSpec IMAGE = TaskSpec.image("db").set(TaskOption.TEMPLATES, true);

    private static Templates templates(int slot) {
        return new Templates(
                new Templates.Service("s1", "db", Map.of("tier", "back", "com.example/x", "{{.Task.ID}},ro")),
                new Templates.Node("n1", "host1", "linux", "x86_64"),
                new Templates.Task("t1", "db.2.t1", slot));
    }

    private static String expand(String value) {
        return templates(2)
                .expand(IMAGE.environment("V", value))
                .environment()
                .getFirst()
                .substring("V=".length());
    }

    @Test
    void expandsDockersPlaceholders() {
        assertThat(expand("{{.Service.ID}} {{ .Service.Name }} {{.Node.ID}} {{.Node.Hostname}}"))
                .isEqualTo("s1 db n1 host1");
        assertThat(expand("{{.Node.Platform.OS}}/{{.Node.Platform.Architecture}}"))
                .isEqualTo("linux/x86_64");
        assertThat(expand("{{.Task.ID}}={{.Task.Name}}={{.Task.Slot}}")).isEqualTo("t1=db.2.t1=2");
        assertThat(expand("{{.Service.Labels}}")).isEqualTo("map[com.example/x:{{.Task.ID}},ro tier:back]");
        assertThat(expand("{{.Service.Labels.tier}} {{index .Service.Labels `com.example/x`}}"))
                .isEqualTo("back {{.Task.ID}},ro");
        assertThat(expand("[{{index .Service.Labels \"absent\"}}]")).isEqualTo("[]");
        assertThat(expand("a  {{- .Task.Slot -}}  b {{\"{{\"}} }}")).isEqualTo("a2b {{ }}");
    }

    @Test
    void theSlotOfAGlobalTaskIsItsNodesId() {
        assertThat(templates(0).expand(IMAGE.environment("V", "{{.Task.Slot}}")).environment())
                .containsExactly("V=n1");
    }

    @Test
    void expandsTheHostNameAndMountSourcesButNotTheCommand() {
        TaskSpec spec = templates(2)
                .expand(IMAGE.command(List.of("db", "{{.Task.Slot}}"))
                        .set(TaskOption.HOSTNAME, "{{.Node.Hostname}}-{{.Task.Slot}}")
                        .set(
                                TaskOption.MOUNT,
                                TaskMount.volume("data-{{.Task.Slot}}", "/data").readOnly())
                        .set(TaskOption.MOUNT, TaskMount.bind("/{{index .Service.Labels \"com.example/x\"}}", "/x"))
                        .mount("/srv/{{.Task.Slot}}:/srv:ro"));

        assertThat(spec.command()).containsExactly("db", "{{.Task.Slot}}");
        assertThat(spec.get(TaskOption.HOSTNAME)).contains("host1-2");
        assertThat(spec.all(TaskOption.MOUNT))
                .containsExactly(
                        TaskMount.volume("data-2", "/data").readOnly(), TaskMount.bind("/{{.Task.ID}},ro", "/x"));
        assertThat(spec.mounts()).containsExactly("/srv/2:/srv:ro");
    }

    @Test
    void textIsLiteralUnlessTemplatesAreOn() {
        TaskSpec spec = TaskSpec.image("db").environment("V", "{{.Task.Slot}} {{");
        Templates.check(spec);
        assertThat(templates(2).expand(spec)).isEqualTo(spec);
    }

    @Test
    void anErrorNamesTheVariableButNotItsValue() {
        for (String value : List.of("pw{{.hunter2}}", "pw{{hunter2", "pw{{if .hunter2}}x{{end}}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Templates.check(IMAGE.environment("PASSWORD", value)))
                    .withMessageContaining("variable PASSWORD, at character 3")
                    .withMessageNotContaining("hunter2");
        }
    }

    @Test
    void rejectsInvalidResults() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Templates.check(IMAGE.set(TaskOption.HOSTNAME, "a b{{.Task.Slot}}")))
                .withMessageContaining("the host name expands to");
        TaskSpec unnamed = IMAGE.set(TaskOption.MOUNT, TaskMount.volume("{{index .Service.Labels `v`}}", "/data"));
        Templates.check(unnamed);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> templates(2).expand(unnamed))
                .withMessageContaining("expands to an empty name");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> expand("{{.Service.Labels}}".repeat(5000)))
                .withMessageContaining("more than 131071");
    }

    @Test
    void anyTextIsExpandedOrRejected() {
        List<String> parts = List.of(
                "{{", "{{", "}}", "}}", "-", " ", "\"", "`", "\\", "index", ".Service.Labels", ".", ".Task.ID", "x");
        var random = new SplittableRandom(1);
        for (int i = 0; i < 5000; i++) {
            String text = random.ints(random.nextInt(9), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining());
            Throwable error = catchThrowable(() -> expand(text));
            assertThat(error == null || error.getClass() == IllegalArgumentException.class)
                    .as("%s: %s", text, error)
                    .isTrue();
        }
    }
}
