package io.dunlin.interop.events;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jdk;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Does for strict pods what Kubernetes would: it runs an {@link ApiServer}, lists them there, and gives them their files. */
final class Kubernetes {
    private static final String PASSWORD = "test-only";

    private final Lab lab;
    private final Host host;
    private final Path keyStore;
    private final Child server;
    private final String certificate;

    Kubernetes(Lab lab) {
        this.lab = lab;
        host = lab.namespaceHost("api");
        keyStore = host.directory().resolve("api.p12");
        var _ = keytool("-genkeypair", "-keyalg", "EC", "-dname", "CN=api", "-ext", "san=ip:" + host.address());
        server = host.java(ApiServer.class)
                .on(Jdk.BUILD)
                .options("-Djavax.net.ssl.keyStore=" + keyStore, "-Djavax.net.ssl.keyStorePassword=" + PASSWORD)
                .asRoot()
                .start();
        certificate = keytool("-exportcert", "-rfc");
    }

    private String keytool(String... arguments) {
        var command = new ArrayList<>(List.of(Jdk.BUILD.tool("keytool"), "-J-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-keystore", keyStore.toString(), "-storepass", PASSWORD));
        command.addAll(List.of(arguments));
        return Program.run(Child.TIMEOUT, command).orFail().output();
    }

    private static String clusterIp(String service) {
        return service.equals(Cluster.FIRST_SERVICE) ? "10.96.0.1" : "10.96.0.2";
    }

    /** Makes a host the only pod of a service, and returns its JVM. The agent writes to the directory of its jar. */
    Jvm createPod(Host pod, String service, String target) throws IOException {
        Path jar = pod.directory().resolve(Member.DISK).resolve("dunlin-agent.jar");
        Files.copy(lab.readableCopy(Jvm.AGENT_JAR), jar);
        Map.of("name", pod.name(), "uid", pod.name(), "namespace", "shop", "labels", "", "token", "none")
                .forEach(pod::write);
        pod.write("ca.crt", certificate);
        server.send(String.join(" ", service, clusterIp(service), pod.name(), pod.address()));
        server.awaitLine("listed " + service);
        return pod.java(Workload.class, clusterIp(target))
                .options("-javaagent:" + jar + "=kubernetes=strict")
                .environment("DUNLIN_POD_IP", pod.address())
                .environment("DUNLIN_POD_DIRECTORY", pod.directory().toString())
                .environment("KUBERNETES_SERVICE_HOST", host.address())
                .environment("KUBERNETES_SERVICE_PORT", Integer.toString(ApiServer.PORT));
    }
}
