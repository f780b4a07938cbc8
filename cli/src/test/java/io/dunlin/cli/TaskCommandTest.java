package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the command line specifies what a service runs, and the errors for invalid input. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class TaskCommandTest {
    private static TaskCommand parse(String name, String words, String... given) {
        return TaskCommand.of(List.of(given), List.of(words.split(" ")), name);
    }

    @Test
    void distinguishesImagesFromPrograms() {
        assertThat(parse("web", "nginx", "create", "--name", "web", "nginx"))
                .isEqualTo(new TaskCommand("web", List.of("nginx"), List.of()));
        assertThat(parse(
                        "db",
                        "redis redis-server --port 1",
                        "--name",
                        "db",
                        "redis",
                        "--",
                        "redis-server",
                        "--port",
                        "1"))
                .isEqualTo(new TaskCommand("db", List.of("redis", "redis-server", "--port", "1"), List.of()));
        assertThat(parse("api", "./api --port 1", "--name", "api", "--", "./api", "--port", "1"))
                .isEqualTo(new TaskCommand("api", List.of(), List.of("./api", "--port", "1")));
        assertThat(parse("web", "nginx", "--name", "web", "@file"))
                .isEqualTo(new TaskCommand("web", List.of("nginx"), List.of()));
    }

    /** No node is running, so a command that contacted one would report a different error. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            create | web nginx | unexpected argument "nginx": to run an image, set the service name with --name, as in --name web nginx
            create | -- sleep 9 | missing service name: set it with --name
            create | --replicas 3 web | service "web" has no image or program, but task options are set (replicas): specify an image after --name web, or a program after --
            create | --mode replicated web | service "web" has no image or program, but task options are set: specify an image after --name web, or a program after --
            create | --name web --update-order newest nginx | invalid --update-order newest: expected stop-first or start-first
            create | --name web --mount type=pipe,source=a,target=/b nginx | invalid mount: unknown type "pipe": expected volume, bind or tmpfs
            create | busybox httpd -f -h /www | unexpected argument "httpd": to run an image, set the service name with --name, as in --name busybox httpd
            create | --hostname h web | service "web" has no image or program, but task options are set (hostname): specify an image after --name web, or a program after --
            create | --name web --mode job nginx | unknown mode "job": expected replicated, global, replicated-job or global-job
            create | --name web --rollback-failure-action rollback nginx | invalid --rollback-failure-action rollback: expected pause or continue
            create | --name web --label =x nginx | invalid --label "=x": expected KEY=VALUE
            create | --name web --env-file /nonexistent nginx | cannot read --env-file /nonexistent: no such file
            create | --name web --with-registry-auth -- sleep 9 | --with-registry-auth applies only to a service that runs an image: remove it
            update | --rollback --replicas 2 web | --rollback cannot be combined with other changes: roll back first, then update
            ps | --filter a=b web | unknown --filter a=b: expected desired-state=running or desired-state=shutdown
            scale | web | invalid argument "web": expected SERVICE=COUNT, such as web=5
            scale | web=-1 | invalid argument "web=-1": expected SERVICE=COUNT, such as web=5
            update | web | nothing to update: specify --publish-add, --publish-rm, --image or another option
            update | --args='a web | unterminated quote ' in: 'a
            logs | --json --tail 10001 web | invalid --tail 10001: expected 0 to 10000
            logs | --tail=-1 web | invalid --tail -1: expected a number of lines, or all
            logs | --since yesterday web | invalid --since "yesterday": expected a duration of up to 8760h such as 10m, a time such as 2026-03-01T12:00:00Z, or a Unix time
            logs | --json -t web | --json cannot be combined with --since, --timestamps, --raw or --format: use --format json instead
            """, quoteCharacter = '`')
    void anInvalidTaskIsRejectedBeforeContactingANode(String command, String arguments, String reason) {
        var err = new StringWriter();
        String[] words = ("service " + command + " --control /nonexistent " + arguments).split(" ");
        assertThat(Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err, true), words))
                .isEqualTo(2);
        assertThat(err.toString()).isEqualToNormalizingNewlines(reason + "\n");
    }

    /** Arguments such as {@code curl -d @body} must reach the program unexpanded. */
    @Test
    void anAtFileInAProgramsArgumentsIsNotExpanded(@TempDir Path directory) throws Exception {
        Path body = Files.createFile(
                directory.resolve("body")); // empty, so expansion would drop the program and treat the name as one
        var out = new StringWriter();
        var writer = new PrintWriter(out, true);
        assertThat(Main.run(writer, writer, "service", "create", "--control", "/nonexistent", "web", "--", "@" + body))
                .isEqualTo(2);
        assertThat(out.toString()).startsWith("the node is not running");
    }
}
