package io.dunlin.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/**
 * A QEMU virtual machine that runs shell commands, for kernel features that the host may lack. Its {@code eth0} is on
 * the lab's underlay, and it is stopped when the lab closes.
 *
 * <p>{@code linux/build.sh} builds the image once, with Debian's current kernel. The image is stored in the user's
 * cache directory under the hash of its build scripts.
 */
final class LinuxMachine {
    /** The exit status of {@code build.sh} when a prerequisite is missing. */
    private static final int MISSING = 3;

    /** The exit status of a process killed by SIGKILL. */
    private static final int KILLED = 128 + 9;

    private static final Duration BUILD = Duration.ofMinutes(5);
    private static final Duration COMMAND = Duration.ofMinutes(2);
    private static final char END_OF_ANSWER = '\1';

    /**
     * Kernel options that select the emulated HPET as the clock and tolerate late timer interrupts. On a busy host, TSC
     * calibration can be far off: a 2,096 MHz counter has been measured as 81 MHz, which made the guest's clock run 26
     * times too fast and its ten-minute limit expire within a minute.
     */
    private static final String CLOCK = "tsc=unstable no_timer_check";

    /**
     * One CPU, with room for a second. For a strictly single-CPU machine, QEMU omits the guest's memory barriers
     * (CF_PARALLEL in tcg/tcg-op.c; 8.1 restores the plain ones in "Do not elide memory barriers for !CF_PARALLEL in
     * system mode"). Its network device runs on another thread, so a notification can then be lost and a transfer
     * stalls forever.
     */
    private static final String PROCESSORS = "cpus=1,maxcpus=2";

    private final Process process;
    private final BufferedReader answers;
    private final Writer commands;
    /** The guest kernel's console output, available once the machine has exited. */
    private final CompletableFuture<String> consoleOutput;

    private LinuxMachine(Process process, Path console) {
        this.process = process;
        this.answers = process.inputReader(UTF_8);
        this.commands = process.outputWriter(UTF_8);
        this.consoleOutput = process.onExit().thenApply(_ -> take(console));
    }

    /** Boots the machine, which takes a few seconds. Skips the test, with the reason, if that is impossible. */
    static LinuxMachine boot(NamespaceLab lab) throws IOException {
        Path image = image();
        lab.tap("linux");
        Path console = Files.createTempFile("dunlin-linux", ".log");
        String[] qemu = {
            "qemu-system-x86_64",
            "-accel",
            "tcg",
            "-cpu",
            "max",
            "-smp",
            PROCESSORS,
            "-m",
            "256",
            "-nographic",
            "-nodefaults",
            "-no-reboot",
            "-kernel",
            image.resolve("vmlinuz").toString(),
            "-initrd",
            image.resolve("initramfs.gz").toString(),
            "-append",
            "console=ttyS0 quiet oops=panic panic=-1 net.ifnames=0 random.trust_cpu=on mitigations=off " + CLOCK,
            "-netdev",
            "tap,id=net,ifname=linux,script=no,downscript=no",
            "-device",
            "virtio-net-pci,netdev=net,romfile=",
            "-serial",
            "file:" + console,
            "-chardev",
            "stdio,id=shell,signal=off",
            "-serial",
            "chardev:shell"
        };
        var machine = new LinuxMachine(lab.start(NamespaceLab.SWITCH, qemu), console);
        machine.answer("its start");
        return machine;
    }

    /** Runs a shell command and returns its output. Fails the test if the command fails. */
    String run(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
        return answer(command);
    }

    private String answer(String command) throws IOException {
        var guard = CompletableFuture.runAsync(
                process::destroyForcibly, // unblocks the read
                CompletableFuture.delayedExecutor(COMMAND.toMillis(), TimeUnit.MILLISECONDS));
        try {
            var output = new StringBuilder();
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                int end = line.indexOf(END_OF_ANSWER);
                if (end < 0) {
                    output.append(line).append('\n');
                    continue;
                }
                output.append(line, 0, end);
                if (!line.substring(end + 1).equals("0")) {
                    throw new AssertionError(command + ": exit status " + line.substring(end + 1) + "\n" + output);
                }
                return output.toString();
            }
            String kernel = consoleOutput.join();
            String end = process.exitValue() == KILLED
                    ? "killed, as there was no answer within " + COMMAND.toSeconds() + " s"
                    : "the virtual machine ended by itself, status " + process.exitValue();
            throw new AssertionError(command + ": " + end + "\n" + output + kernel);
        } finally {
            guard.cancel(false);
        }
    }

    private static String take(Path file) {
        try {
            String text = Files.readString(file, ISO_8859_1); // this charset can decode any byte
            Files.delete(file);
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path image() throws IOException {
        Path scripts = Files.createTempDirectory("dunlin-linux");
        try {
            var hash = MessageDigest.getInstance("SHA-256");
            for (String name : List.of("build.sh", "init")) {
                try (var in = LinuxMachine.class.getResourceAsStream("linux/" + name)) {
                    byte[] script = in.readAllBytes();
                    hash.update(script);
                    Files.write(scripts.resolve(name), script);
                }
            }
            byte[] start = Arrays.copyOf(hash.digest(), 8);
            Path image = cache().resolve("linux-" + HexFormat.of().formatHex(start));
            if (Files.notExists(image)) {
                build(scripts, image);
            }
            return image;
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        } finally {
            delete(scripts);
        }
    }

    private static Path cache() throws IOException {
        String named = System.getenv("XDG_CACHE_HOME");
        Path cache =
                named == null || named.isBlank() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(named);
        return Files.createDirectories(cache.resolve("dunlin"));
    }

    /**
     * Builds the image in a temporary directory and renames it, so that a concurrent build never sees a partial image.
     */
    private static void build(Path scripts, Path image) throws IOException {
        Path made = image.resolveSibling(
                image.getFileName() + "." + ProcessHandle.current().pid());
        try {
            Program.Result built = Program.run(
                    BUILD, List.of("bash", scripts.resolve("build.sh").toString(), made.toString()));
            Assumptions.assumeTrue(
                    built.status() != MISSING,
                    () -> "no Linux to speak to: "
                            + built.output().lines().reduce((_, last) -> last).orElse("something is missing"));
            built.orFail();
            Files.move(made, image);
        } catch (FileAlreadyExistsException e) {
            // a concurrent build finished first with an equivalent image
        } finally {
            delete(made);
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (var all = Files.walk(directory)) {
            all.sorted(Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.delete(path);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
