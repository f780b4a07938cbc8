package io.dunlin.interop.programs;

import static io.dunlin.interop.lab.UnderlayCapture.MARKER;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.interop.lab.MavenProject;
import io.dunlin.interop.lab.UnderlayCapture;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a standalone Spark cluster as {@code docs/reference/agent.md} describes it. Its workers start the executors as child JVMs. */
@Tag("slow")
class SparkNamespaceTest {
    private static final String MASTER = "spark://master:7077";

    @RegisterExtension
    final Lab lab = new Lab();

    private final List<Path> classPath = MavenProject.classPath("programs/spark");
    private final EncryptedNetwork network = new EncryptedNetwork();

    @Test
    void executorsShuffleOverTheOverlayWithAddressesOfTheirOwn() throws IOException {
        Host first = lab.namespaceHost("h1");
        Host second = lab.namespaceHost("h2");
        var capture = UnderlayCapture.betweenHosts(lab, first, Set.of(7077));
        spark(first, "org.apache.spark.deploy.master.Master", "--host", "master")
                .agent(network.options("master", first))
                .start()
                .awaitLine("I have been elected leader");
        for (Host host : List.of(first, second)) {
            Files.createDirectory(host.directory().resolve("jars"));
            spark(host, "org.apache.spark.deploy.worker.Worker", "--cores", "1", "--memory", "1g", MASTER)
                    .agent(network.options("worker-" + host.name(), host, first))
                    .environment("SPARK_SCALA_VERSION", "2.13")
                    .environment("JAVA_HOME", Jdk.TESTED.home().toString())
                    .start();
        }

        // Relative paths would be resolved in the executor's own directory.
        String agent = "-javaagent:" + lab.readableCopy(Jvm.AGENT_JAR) + "=network=backend,wait=90s,key-file="
                + network.keyFile(first) + ",join=" + first.address();
        String jars = classPath.stream()
                .map(entry -> lab.readableCopy(entry).toString())
                .collect(joining(File.pathSeparator));
        Child driver = spark(first, "com.example.spark.Job", MARKER)
                .options(
                        "-Dspark.master=" + MASTER,
                        "-Dspark.executorEnv.JAVA_HOME=" + documentedJavaHome(),
                        "-Dspark.executor.extraJavaOptions=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + agent,
                        "-Dspark.executor.extraClassPath=" + jars,
                        "-Dspark.executor.memory=512m",
                        "-Dspark.shuffle.compress=false",
                        "-Dspark.ui.enabled=false",
                        "-Xmx512m")
                .agent(network.options("driver", first, first))
                .start();

        driver.awaitLine("Registered executor");
        assertThat(driver.awaitValue("executors: ")).matches("\\[10\\.[\\d.]+, 10\\.[\\d.]+]");
        assertThat(driver.awaitValue("shuffled: ")).isEqualTo("2000");
        // A quarter of the records, at least, goes to the other host.
        capture.assertOnlyEncrypted(500 * 20L * MARKER.length());
    }

    private Jvm spark(Host host, String main, String... arguments) {
        return host.java(classPath, main, arguments).label(main);
    }

    /** Returns a directory whose {@code bin/java} is the script in the manual. */
    private Path documentedJavaHome() throws IOException {
        String manual = Files.readString(Path.of("../../docs/reference/agent.md"));
        int start = manual.indexOf("#!/bin/bash");
        String script =
                manual.substring(start, manual.indexOf("```", start)).replace("/usr/bin/java", Jdk.TESTED.tool("java"));
        Path home = lab.directory().resolve("spark-java");
        Path java =
                Files.writeString(Files.createDirectories(home.resolve("bin")).resolve("java"), script);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        return lab.readableCopy(home);
    }
}
