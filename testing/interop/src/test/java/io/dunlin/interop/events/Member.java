package io.dunlin.interop.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.node.Problem;
import io.dunlin.testkit.OrdinaryUser;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One host of a {@link Cluster}: the JVM that has Dunlin, its disk and its {@link Workload}. */
final class Member {
    static final String KEY_FILE = "cluster.key";

    /** The directory for all that Dunlin stores, which is a small file system of its own. */
    static final String DISK = "disk";

    /** The number of calls that must succeed in a row. */
    private static final int STREAK = 4;

    private final Entrance entrance;
    private final Host host;
    private final Shim shim;
    private @Nullable Jvm jvm;
    private @Nullable Child process;

    private Supplier<Optional<Child>> workload = () -> Optional.ofNullable(process);

    /** The workload, if it is not in the same JVM. */
    private @Nullable Child separateWorkload;

    /** Whether the program reads commands, which it does not while it is paused or keeps up a shortage. */
    private boolean isListening;

    private boolean isPaused;

    Member(Lab lab, Entrance entrance, Host host, Shim shim) throws IOException {
        this.entrance = entrance;
        this.host = host;
        this.shim = shim;
        String options = "size=24m,mode=700,uid=" + (entrance == Entrance.DAEMON ? 0 : OrdinaryUser.ID);
        lab.mountTmpfs(disk(), options);
    }

    Host host() {
        return host;
    }

    Shim shim() {
        return shim;
    }

    Child process() {
        return Objects.requireNonNull(process, "the member has not started");
    }

    private Path disk() {
        return host.directory().resolve(DISK);
    }

    void start(Jvm command) {
        jvm = shim.install(command).options("--add-opens=java.base/java.lang=ALL-UNNAMED");
        startAgain();
    }

    void startAgain() {
        process = Objects.requireNonNull(jvm).start();
        isListening = true;
    }

    /** Adds a workload in a JVM of its own, which starts once the daemon has attached it and written its resolver's file. */
    void addWorkload(Jvm command, Path resolver) {
        workload = () -> {
            if (separateWorkload == null && Files.exists(resolver)) {
                separateWorkload = command.start();
            }
            return Optional.ofNullable(separateWorkload);
        };
    }

    /** Kills the JVM, and starts another with the same disk. */
    void restart() {
        process().kill();
        startAgain();
    }

    void pause(boolean isPaused) {
        run("sh", "-c", "kill -" + (isPaused ? "STOP " : "CONT ") + process().pid());
        this.isPaused = isPaused;
        isListening = !isPaused;
    }

    void writeKey(String key) throws IOException {
        Files.move(host.write("next.key", key), host.directory().resolve(KEY_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Something that happens during a shortage. */
    interface Meanwhile {
        void run() throws Exception;
    }

    /** Makes the program keep up one of its {@link Faults}. */
    void during(String shortage, Meanwhile meanwhile) throws Exception {
        process().send(shortage);
        isListening = false;
        meanwhile.run();
        assertThat(ask(process(), "relieve")).isEqualTo("relieved");
        assertThat(process().awaitValue(shortage + " -> ")).isEqualTo("done");
        isListening = true;
    }

    void limitDescriptors(int count) {
        // Changing the limits of another user's process needs a capability that root lacks in a container.
        String user = entrance == Entrance.DAEMON ? "" : String.join(" ", OrdinaryUser.prefix());
        run(
                "sh",
                "-c",
                user + " prlimit --nofile=" + count + " --pid " + process().pid());
    }

    void withFullDisk(Meanwhile meanwhile) throws Exception {
        Path filler = disk().resolve("filler");
        assertThat(Program.run(Child.TIMEOUT, List.of("cp", "/dev/zero", filler.toString()))
                        .status())
                .isNotZero();
        meanwhile.run();
        Files.delete(filler);
    }

    boolean isListening() {
        return isListening;
    }

    /** Makes {@link #callFailure} disregard the calls so far. */
    void forgetCalls() {
        workload.get().ifPresent(program -> ask(program, "forget-calls"));
    }

    /** Returns why the latest calls have not all succeeded, or empty if they have. */
    Optional<String> callFailure() {
        String[] reply = workload.get()
                .map(program -> ask(program, "calls"))
                .orElse("0 the workload is not attached")
                .split(" ", 2);
        return Integer.parseInt(reply[0]) >= STREAK ? Optional.empty() : Optional.of(reply[1]);
    }

    /** Returns the problems as a user of the entrance gets them, or empty if there is no answer. */
    Optional<List<Problem>> problems() {
        if (isPaused) {
            return Optional.empty();
        }
        return switch (entrance) {
            case NODE, OVERLAY -> isListening ? Status.parse(ask(process(), "status")) : Optional.empty();
            case POD -> Status.ask(disk().resolve("status.sock"), "J");
            case AGENT, DAEMON ->
                Status.ask(host.directory().resolve("dunlin/" + host.name() + ".sock"), "{\"ask\":\"status\"}\n");
        };
    }

    static String ask(Child program, String command) {
        program.send(command);
        return program.awaitValue(command + " -> ");
    }

    /** Kills the processes. */
    void destroy() {
        for (Child child : new Child[] {process, separateWorkload}) {
            if (child != null) {
                child.kill();
            }
        }
    }

    private static void run(String... command) {
        Program.run(Child.TIMEOUT, List.of(command)).orFail();
    }
}
