package io.dunlin.runners.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.runners.output.OutputFile;
import io.dunlin.runners.output.OutputLog;
import io.dunlin.swarm.LogPage;
import io.dunlin.swarm.LogQuery;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no setting controlled by a task's user takes effect while the helper programs still run as root. */
class ProgramLauncherNamespaceTest {
    private static final Path ROOT = Path.of("/");
    private static final String AWKWARD = "it's \"$(id)\" `id` ${PATH} \\ #\n\tnext line ";

    private final String id = "dlt" + ProcessHandle.current().pid() + "-launcher";
    private final Limits limits = new Limits(Path.of("/sys/fs/cgroup"));
    private List<Path> groups = List.of();
    private boolean hasNamespace;
    private TaskFiles files;

    @TempDir
    Path directory;

    @BeforeEach
    void createNamespace() throws IOException {
        assumeTrue(
                Programs.unavailableReason().isEmpty(),
                () -> "programs cannot run here: " + Programs.unavailableReason());
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        files = new TaskFiles(directory.resolve("tasks").resolve(id));
        files.create();
        try {
            HostCommand.run("ip", "netns", "add", id);
        } catch (IOException e) {
            abort("this host allows no network namespaces: " + e.getMessage());
        }
        hasNamespace = true;
    }

    @AfterEach
    void removeNamespace() throws IOException {
        if (hasNamespace) {
            new TaskProcesses(id, id).kill();
            awaitLogger();
            HostCommand.run("ip", "netns", "del", id);
            limits.remove(id);
        }
    }

    private void awaitLogger() {
        Await.await(
                () -> "the logger still runs",
                () -> files.logger()
                        .flatMap(logger -> ProcessHandle.of(logger.pid()))
                        .isEmpty());
    }

    private Process start(Map<String, String> environment, Path workplace, String... command) throws IOException {
        return new ProgramLauncher(id, files, id, groups, ProgramSandbox.NONE, Optional.of(HostUser.find("nobody")))
                .start(List.of(command), environment, workplace);
    }

    private String run(Map<String, String> environment, Path workplace, String... command) throws Exception {
        Files.deleteIfExists(files.output());
        assertThat(start(environment, workplace, command).waitFor(30, TimeUnit.SECONDS))
                .isTrue();
        awaitLogger();
        return new OutputLog(new OutputFile(files.output()))
                .page(LogQuery.ALL).stream()
                        .flatMap(page -> page.lines().stream())
                        .map(LogPage.Line::text)
                        .collect(Collectors.joining());
    }

    @Test
    void helpersAreNotTakenFromThePathOfTheTask() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        for (String tool : List.of("ip", "sh", "setpriv", "mv", "env", "dd", "program")) {
            Files.writeString(bin.resolve(tool), "#!/bin/sh\necho " + tool + " as $(/usr/bin/id -un)\n");
            Files.setPosixFilePermissions(bin.resolve(tool), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        assertThat(run(Map.of("PATH", bin + ":."), bin, "program")).isEqualTo("program as nobody\n");
        assertThat(files.exitCode(-1)).isZero();
    }

    @Test
    void onlyTheProgramItselfLoadsWhatTheTaskPreloads() throws Exception {
        String output = run(Map.of("LD_PRELOAD", "/no/such/library.so"), ROOT, "/bin/true");
        assertThat(output.lines()).singleElement().asString().contains("/no/such/library.so");
    }

    @Test
    void theProgramGetsExactlyItsVariables() throws Exception {
        assumeTrue(ProgramScript.expandingEnv().isPresent(), "env of this host has no option -S");
        Map<String, String> environment =
                Map.of("A", AWKWARD, "log.level", "débug", "UID", "7", "EMPTY", "", "LARGE", "x".repeat(100_000));
        Path copy = Files.createFile(directory.resolve("environ"));
        Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(run(environment, ROOT, "/bin/dd", "status=none", "if=/proc/self/environ", "of=" + copy))
                .isEmpty();
        assertThat(Files.readString(copy).split("\0"))
                .containsExactlyInAnyOrderElementsOf(environment.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .toList());
    }

    @Test
    void theShellSetsTheVariablesWhereEnvCannot() throws Exception {
        Path program = Files.writeString(directory.resolve("a=b"), "#!/bin/sh\nprintf %s \"$A\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(run(Map.of("A", AWKWARD), ROOT, program.toString())).isEqualTo(AWKWARD + "\n");
    }

    @Test
    void noHelperHasAValueInItsEnvironmentOrArguments() throws Exception {
        Process leader = start(Map.of("PASSWORD", "hunter2"), ROOT, "/bin/sh", "-c", "echo ready; exec /bin/sleep 60");
        Await.await(
                () -> "the program has not started",
                () -> files.output().toFile().length() > 0);
        for (long pid : List.of(leader.pid(), files.logger().orElseThrow().pid())) {
            for (String part : List.of("environ", "cmdline")) {
                assertThat(new String(Files.readAllBytes(Path.of("/proc/" + pid, part)), UTF_8))
                        .isNotEmpty()
                        .doesNotContain("hunter2");
            }
        }
    }

    @Test
    void rootDoesNotFollowALinkIntoADirectoryThatTheUserCannotReach() throws Exception {
        Path inner = Files.createDirectories(directory.toRealPath().resolve("private/inner"));
        Files.setPosixFilePermissions(directory.resolve("private"), PosixFilePermissions.fromString("rwx------"));
        Files.writeString(inner.resolve("file"), "content");
        Path link = Files.createSymbolicLink(directory.resolve("link"), inner);

        assertThat(run(Map.of(), link, "/bin/cat", "file")).doesNotContain("content");
        assertThat(files.exitCode(-1)).isEqualTo(125);
        assertThat(run(Map.of(), inner, "/bin/cat", "file"))
                .as("the directory that the operator named")
                .isEqualTo("content\n");
    }

    @Test
    void aLinkToADirectoryThatTheUserCanReachIsFollowed() throws Exception {
        Path release = Files.createDirectory(directory.toRealPath().resolve("release"));
        Path link = Files.createSymbolicLink(directory.resolve("current"), release);
        assertThat(run(Map.of(), link, "/bin/pwd", "-P")).isEqualTo(release + "\n");
    }

    @Test
    void theProgramHasAPidThatNoOtherTaskHasAndItsOrphansAreReaped() throws Exception {
        String script = "echo $$; orphan=$(sh -c 'true & echo $!'); while [ -e /proc/$orphan ]; do :; done; exit 3";
        String output = run(Map.of(), ROOT, "/bin/sh", "-c", script);
        assertThat(output).isEqualTo(files.started().orElseThrow().pid() + "\n");
        assertThat(files.exitCode(-1)).isEqualTo(3);
    }

    @Test
    void noCommandEntersTheNamespacesOfAProcessThatHasOnlyTheSamePid() throws Exception {
        var launcher = new ProgramLauncher(id, files, id, groups, ProgramSandbox.NONE, Optional.empty());
        ProcessIdentity actual = ProcessIdentity.of(ProcessHandle.current());
        var earlier = new ProcessIdentity(actual.pid(), actual.startMillis(), actual.boot(), actual.startTicks() - 1);
        for (ProcessIdentity leader : List.of(actual, earlier)) {
            Process process = launcher.exec(leader, false, List.of("/bin/echo", "entered"), Map.of(), ROOT);
            assertThat(HealthProbe.await(process, Duration.ofSeconds(30)).output())
                    .isEqualTo(leader.equals(actual) ? "entered\n" : "the program has exited\n");
        }
    }

    @Test
    void aProgramWithLimitsSeesItsControlGroup() throws Exception {
        try {
            groups = limits.create(id, TaskSpec.program("unused").memory(64L << 20));
        } catch (IOException e) {
            abort(e.toString());
        }
        Path version2 = groups.getFirst().resolveSibling("memory.max");
        Path limit = Files.exists(version2) ? version2 : version2.resolveSibling("memory.limit_in_bytes");
        assertThat(run(Map.of(), ROOT, "/bin/cat", limit.toString())).isEqualTo((64L << 20) + "\n");
    }

    @Test
    void theLongestVariableReachesTheProgram() throws Exception {
        assertThat(run(Map.of("A", "x y".repeat(43_689) + "zz"), directory, "/bin/sh", "-c", "echo ${#A}"))
                .isEqualTo("131069\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(25) // The periodic check must not be what restores the mount.
    void aMountReturnsWheneverTheHostReplacesTheFile(boolean isLink) throws Exception {
        Path hostFile = Files.writeString(
                Files.createDirectory(directory.resolve("run")).resolve("stub"), "host");
        Path target = isLink ? Files.createSymbolicLink(directory.resolve("link"), hostFile) : hostFile;
        var mounts = List.of(new ProgramSandbox.Mount(Files.writeString(files.resolver(), "own"), target.toString()));
        var sandbox = new ProgramSandbox(mounts, Optional.empty(), List.of(), false);
        Process process = new ProgramLauncher(id, files, id, groups, sandbox, Optional.of(HostUser.find("nobody")))
                .start(List.of("/bin/sleep", "600"), Map.of(), directory);
        SessionLeader leader = SessionLeader.of(process, files);
        MountKeeper.start(Supervisor.standalone(), id, leader, () -> mounts);
        var _ = leader.awaitNamespaces(Duration.ofSeconds(30));
        File seen = new File("/proc/" + leader.pid() + "/root" + hostFile);

        for (int i = 0; i < 3; i++) {
            Files.move(Files.writeString(directory.resolve("new"), "host"), hostFile, StandardCopyOption.ATOMIC_MOVE);
            Await.await(() -> "the task sees the host's file", () -> seen.length() == "own".length());
            assertThat(hostFile).hasContent("host");
        }
    }
}
