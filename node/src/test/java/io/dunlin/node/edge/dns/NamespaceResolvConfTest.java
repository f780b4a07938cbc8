package io.dunlin.node.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.edge.dns.NamespaceResolvConf.Outcome;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "uses POSIX file attributes or links")
class NamespaceResolvConfTest {
    @TempDir
    private Path temporary;

    private Path root;
    private NamespaceResolvConf files;

    @BeforeEach
    void setUp() {
        root = temporary.resolve("netns");
        files = files("node-01");
    }

    /** Returns a manager for a system without process information in /proc. */
    private NamespaceResolvConf files(String node) {
        return files(node, new WritingProcess(temporary.resolve("no-proc")));
    }

    private NamespaceResolvConf files(String node, WritingProcess process) {
        return new NamespaceResolvConf(root, node, process, temporary.resolve("nsswitch.conf"));
    }

    @Test
    void writesAMissingFileAndCleansUp() throws IOException {
        assertThat(write(files, "web1")).isEqualTo(Outcome.WRITTEN);
        assertThat(Files.readString(file("web1"))).isEqualTo("""
                        # dunlin node node-01
                        # removed with its directory when the endpoint leaves; a file of your own in its place stays
                        nameserver 10.0.0.1
                        nameserver fd00::1
                        search example.com
                        options ndots:0
                        """);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file("web1"))))
                .isEqualTo("rw-r--r--");
        assertThat(names(root)).containsExactly("web1");
        assertThat(names(root.resolve("web1"))).containsExactly("resolv.conf");
        files.remove("web1");
        assertThat(names(root)).isEmpty();
        files.remove("web1");
    }

    /** A task that is stopped while it starts is interrupted. */
    @Test
    void anInterruptedWriteLeavesNoDirectory() throws IOException {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> write(files, "web1")).isInstanceOf(IOException.class);
        } finally {
            var _ = Thread.interrupted();
        }
        assertThat(names(root)).isEmpty();
    }

    @Test
    void keepsAForeignFile() throws IOException {
        put("web1", "nameserver 9.9.9.9\n");
        assertThat(write(files, "web1")).isEqualTo(Outcome.KEPT);
        files.remove("web1");
        assertThat(Files.readString(file("web1"))).isEqualTo("nameserver 9.9.9.9\n");
    }

    @Test
    void keepsAnotherNodesFile() throws IOException {
        var other = files("node-011");
        assertThat(write(other, "web1")).isEqualTo(Outcome.WRITTEN);
        assertThat(write(files, "web1")).isEqualTo(Outcome.KEPT);
        files.remove("web1");
        assertThat(file("web1")).exists();
    }

    @Test
    void keepsForeignLinksAndDirectories() throws IOException {
        Path elsewhere = temporary.resolve("elsewhere");
        Files.writeString(elsewhere, "# dunlin node node-01\n");
        Files.createDirectories(root.resolve("web1"));
        Files.createSymbolicLink(file("web1"), elsewhere);
        assertThat(write(files, "web1")).isEqualTo(Outcome.KEPT);
        assertThat(file("web1")).isSymbolicLink();
        Files.createDirectories(file("web2"));
        assertThat(write(files, "web2")).isEqualTo(Outcome.KEPT);
        assertThat(names(root)).containsExactlyInAnyOrder("web1", "web2");
    }

    @Test
    void takesOverItsOwnFileAfterAKill() throws IOException {
        write(files, "web1"); // The file is not removed, as after a kill.
        var restarted = files("node-01");
        assertThat(write(restarted, "web1")).isEqualTo(Outcome.TAKEN_OVER);
        restarted.remove("web1");
        assertThat(file("web1").getParent()).doesNotExist();
    }

    private WritingProcess processIn(String namespace, String boot) throws IOException {
        Path proc = temporary.resolve("proc " + namespace + " " + boot);
        Files.createDirectories(proc.resolve("self/ns"));
        Files.createSymbolicLink(proc.resolve("self/ns/pid"), Path.of("pid:[" + namespace + "]"));
        Files.createDirectories(proc.resolve("sys/kernel/random"));
        Files.writeString(proc.resolve("sys/kernel/random/boot_id"), boot + "\n");
        return new WritingProcess(proc);
    }

    private static Path own(WritingProcess process) {
        return process.proc().resolve(String.valueOf(ProcessHandle.current().pid()));
    }

    @Test
    void anyNodeRemovesTheFilesOfAKilledNode() throws IOException {
        WritingProcess process = processIn("1", "monday");
        Files.createDirectory(own(process));
        Files.createDirectories(root.resolve("web2"));
        var killed = files("node-01", process);
        write(killed, "web1");
        write(killed, "web2");
        put("web3", "# dunlin node node-01\nnameserver 9.9.9.9\nnameserver 9.9.9.8\n");
        var next = files("node-02", process);
        next.removeAbandoned();
        assertThat(file("web1")).as("its node runs").exists();
        Files.delete(own(process));
        files("node-02", processIn("2", "monday")).removeAbandoned();
        assertThat(file("web1")).as("another PID namespace cannot tell").exists();
        next.removeAbandoned();
        assertThat(names(root)).containsExactlyInAnyOrder("web2", "web3");
        assertThat(root.resolve("web2")).isEmptyDirectory();
        assertThat(file("web3")).as("who wrote it is not known").exists();
    }

    @Test
    void anAbandonedFileIsHiddenAndLaterReused() throws IOException {
        WritingProcess process = processIn("1", "monday");
        var killed = files("node-01", process);
        write(killed, "web1");
        write(killed, "web2");
        Path seenByPrograms = Files.createLink(temporary.resolve("bound"), file("web1"));
        var next = files("node-02", process);
        next.setAsideAbandoned();
        assertThat(names(root)).as("no directory of a namespace").allMatch(name -> name.startsWith("."));
        assertThat(seenByPrograms).content().contains("nameserver 10.0.0.1\n");
        assertThat(next.write("web1", addresses("10.9.0.1"), List.of())).isEqualTo(Outcome.WRITTEN);
        assertThat(seenByPrograms)
                .content()
                .contains("dunlin node node-02\n", "nameserver 10.9.0.1\n")
                .isEqualTo(Files.readString(file("web1")));
        next.remove("web1");
        assertThat(names(root)).hasSize(1);
        files("node-03", process).setAsideAbandoned();
        next.removeAbandoned();
        assertThat(names(root)).isEmpty();
    }

    @Test
    void updatesTheFileInPlace() throws IOException {
        assertThat(files.change("web1", addresses("10.9.0.1"), List.of())).isFalse();
        write(files, "web1");
        Path seenByPrograms = Files.createLink(temporary.resolve("bound"), file("web1"));
        for (List<String> search : List.of(List.<String>of(), List.of("a-long-one.example.com", "b.example.com"))) {
            assertThat(files.change("web1", addresses("10.9.0.1"), search)).isTrue();
            assertThat(seenByPrograms)
                    .content()
                    .contains("nameserver 10.9.0.1\n")
                    .doesNotContain("10.0.0.1")
                    .endsWith("options ndots:0\n")
                    .doesNotContain("\n\n");
        }
        Files.writeString(file("web1"), "nameserver 9.9.9.9\n");
        assertThat(files.change("web1", addresses("10.0.0.1"), List.of())).isFalse();
        files.remove("web1");
        assertThat(file("web1")).hasContent("nameserver 9.9.9.9\n");
    }

    @Test
    void writesNsswitchConfIfTheHostUsesADaemon() throws IOException {
        Files.writeString(temporary.resolve("nsswitch.conf"), "passwd: files\nhosts: resolve [!UNAVAIL=return] dns\n");
        write(files, "web1");
        Path lookup = root.resolve("web1").resolve("nsswitch.conf");
        assertThat(lookup).content().startsWith("# dunlin node node-01\n").endsWith("passwd: files\nhosts: dns\n");
        files.remove("web1");
        assertThat(names(root)).isEmpty();

        put("web2", "nameserver 9.9.9.9\n");
        write(files, "web2");
        assertThat(names(root.resolve("web2")))
                .as("whoever has a file of his own")
                .containsExactly("resolv.conf");
        Files.createDirectories(root.resolve("web3"));
        Files.writeString(root.resolve("web3").resolve("nsswitch.conf"), "hosts: files\n");
        write(files, "web3");
        files.remove("web3");
        assertThat(root.resolve("web3").resolve("nsswitch.conf")).hasContent("hosts: files\n");
    }

    @Test
    void aFileFromBeforeARebootIsAbandonedEvenIfItsPidIsInUse() throws IOException {
        write(files("node-01", processIn("1", "monday")), "web1");
        WritingProcess later = processIn("1", "tuesday");
        Files.createDirectory(own(later));
        files("node-01", later).removeAbandoned();
        assertThat(names(root)).isEmpty();
        new NamespaceResolvConf(temporary.resolve("none"), "node-01", later, temporary).removeAbandoned();
    }

    @Test
    void aPersistentFileOutlivesItsProcessUntilItsOwnerRemovesItOrTheHostReboots() throws IOException {
        WritingProcess exited = processIn("1", "monday");
        var killed = files("node-01", exited);
        for (String namespace : List.of("adopted", "unwritable", "left", "foreign")) {
            killed.persist(namespace, namespace.equals("foreign") ? "another cluster" : "this cluster");
            write(killed, namespace);
        }

        var next = files("node-01", exited);
        next.setAsideAbandoned();
        next.removeAbandoned();
        assertThat(names(root)).containsExactlyInAnyOrder("adopted", "unwritable", "left", "foreign");

        next.persist("adopted", "this cluster");
        assertThat(write(next, "adopted")).isEqualTo(Outcome.TAKEN_OVER);
        next.persist("unwritable", "this cluster");
        next.removeLeftovers("this cluster");
        assertThat(names(root)).containsExactlyInAnyOrder("adopted", "unwritable", "foreign");

        files("node-02", processIn("1", "tuesday")).removeAbandoned();
        assertThat(names(root)).isEmpty();
    }

    @Test
    void aPersistentFileIsRewrittenOnlyIfMoreThanItsPidChanges() throws IOException {
        WritingProcess process = processIn("1", "monday");
        var before = files("node-01", process);
        var next = files("node-01", process);
        for (String namespace : List.of("same", "moved")) {
            before.persist(namespace, "cluster");
            next.persist(namespace, "cluster");
            write(before, namespace);
            Files.writeString(
                    file(namespace), Files.readString(file(namespace)).replaceFirst("process \\d+", "process 0"));
        }

        assertThat(write(next, "same")).isEqualTo(Outcome.TAKEN_OVER);
        next.write("moved", addresses("10.9.9.1"), List.of());
        assertThat(file("same")).content().contains("process 0 ");
        assertThat(file("moved")).content().contains("nameserver 10.9.9.1").doesNotContain("process 0 ");

        next.remove("same");
        assertThat(names(root)).containsExactly("moved");
    }

    /** However often the node is killed, the file that it takes over keeps its marker about the directory. */
    @Test
    void takingOverAFileDoesNotClaimAForeignDirectory() throws IOException {
        Files.createDirectories(root.resolve("web1"));
        write(files, "web1");
        write(files, "web2");
        NamespaceResolvConf restarted = files;
        for (int kill = 1; kill <= 2; kill++) {
            restarted = files("node-01");
            assertThat(write(restarted, "web1")).isEqualTo(Outcome.TAKEN_OVER);
            assertThat(write(restarted, "web2")).isEqualTo(Outcome.TAKEN_OVER);
        }
        restarted.remove("web1");
        restarted.remove("web2");
        assertThat(names(root)).containsExactly("web1");
        assertThat(root.resolve("web1")).isEmptyDirectory();
    }

    @Test
    void secondEndpointInANamespaceLeavesTheFirstOnesFile() throws IOException {
        assertThat(write(files, "web1")).isEqualTo(Outcome.WRITTEN);
        assertThat(write(files, "web1")).isEqualTo(Outcome.KEPT);
    }

    @Test
    void keepsAFileThatSomeoneElseModified() throws IOException {
        write(files, "web1");
        Files.writeString(file("web1"), "# dunlin node node-01\nnameserver 9.9.9.9\n");
        files.remove("web1");
        assertThat(Files.readString(file("web1"))).contains("9.9.9.9");
    }

    @Test
    void toleratesAFileThatSomeoneElseRemoved() throws IOException {
        write(files, "web1");
        Files.delete(file("web1"));
        files.remove("web1");
        assertThat(names(root)).isEmpty();
    }

    @Test
    void keepsAPreexistingOrNonEmptyDirectory() throws IOException {
        Files.createDirectories(root.resolve("web1"));
        write(files, "web1");
        files.remove("web1");
        assertThat(root.resolve("web1")).isEmptyDirectory();
        write(files, "web2");
        Files.writeString(root.resolve("web2").resolve("hosts"), "127.0.0.1 localhost\n");
        files.remove("web2");
        assertThat(names(root.resolve("web2"))).containsExactly("hosts");
    }

    @Test
    void rejectsNamesThatEscapeTheDirectory() {
        for (String name : List.of("", ".", "..", "../etc", "a/b", "/etc", "a\nb")) {
            assertThatThrownBy(() -> write(files, name))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("\"" + name + "\"")
                    .hasMessageContaining("expected a file name");
        }
        assertThat(root).doesNotExist();
    }

    @Test
    void anyOtherFileNameGetsItsFile() throws IOException {
        for (String name : List.of("my box", "job@7", "_a", "-b", "a:b")) {
            write(files, name);
            assertThat(root.resolve(name).resolve("resolv.conf")).content().contains("nameserver ");
            files.remove(name);
            assertThat(root.resolve(name)).doesNotExist();
        }
    }

    private static Outcome write(NamespaceResolvConf files, String namespace) throws IOException {
        return files.write(namespace, addresses("10.0.0.1", "fd00::1"), List.of("example.com"));
    }

    private void put(String namespace, String content) throws IOException {
        Files.createDirectories(root.resolve(namespace));
        Files.writeString(file(namespace), content);
    }

    private Path file(String namespace) {
        return root.resolve(namespace).resolve("resolv.conf");
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }

    private static List<IpAddress> addresses(String... texts) {
        return Stream.of(texts).map(IpAddress::parse).toList();
    }
}
