package io.dunlin.cli.demo;

import io.dunlin.cli.demo.DemoReport.Result;
import io.dunlin.cli.demo.DemoReport.Verdict;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Puts a client and two replicas of a service on an encrypted network with the Java agent, and calls the service by name.
 * All use 127.0.0.1 as their underlay address, so the check needs no privileges and works on any operating system.
 *
 * @param agent the agent's jar
 * @param directory an empty private directory, which is the working directory of the JVMs
 * @param onHost returns the command line that runs a command on the host of the JVMs
 */
record AgentCheck(
        Programs programs, Path agent, Path directory, UnaryOperator<List<String>> onHost, DemoReport report) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String URL = "http://web/";
    private static final List<String> REPLICAS = List.of("web1", "web2");
    private static final int REQUESTS_PER_REPLICA = 3;

    /** Matches the address that the agent prints at startup, which has another port if the default one is taken. */
    private static final Pattern JOIN = Pattern.compile("join=[\\d.]+(:\\d+)?");

    void run() throws IOException {
        report.heading("Putting three unchanged Java programs on an encrypted network, with one flag each");
        writeKey();
        var servers = new ArrayList<ServerProcess>();
        try {
            servers.add(startReplica(REPLICAS.getFirst(), ""));
            String join = joinOption(servers.getFirst());
            servers.add(startReplica(REPLICAS.getLast(), "," + join));
            fetch(servers.getFirst(), join);
        } finally {
            servers.reversed().forEach(server -> server.stop(programs));
        }
    }

    private void writeKey() throws IOException {
        var key = new byte[32];
        new SecureRandom().nextBytes(key);
        // The directory keeps other users out until the file has the permissions that the agent requires.
        Path file =
                Files.writeString(directory.resolve("key"), Base64.getEncoder().encodeToString(key));
        if (Files.getFileStore(file).supportsFileAttributeView("posix")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
    }

    /** Starts a file server whose only page is its name. */
    private ServerProcess startReplica(String name, String moreOptions) throws IOException {
        Path www = Files.createDirectory(directory.resolve(name));
        Files.writeString(www.resolve("index.html"), name + "\n");
        String options = options(name, "service=web,listen=overlay" + moreOptions);
        show(options, "-m jdk.httpserver -b 0.0.0.0 -p 80");
        var server = ServerProcess.start(
                programs,
                "the JDK's file server",
                java(options, Jvm.module("jdk.httpserver", "-b", "0.0.0.0", "-p", "80", "-d", www.toString())),
                "URL http",
                directory.resolve(name + ".log"));
        server.awaitReady();
        report.step(name + ", the JDK's file server, listens on port 80 of the overlay, and on no port 80 of the host");
        return server;
    }

    private String joinOption(ServerProcess first) throws IOException {
        var join = JOIN.matcher(Files.readString(directory.resolve(REPLICAS.getFirst() + ".log")));
        if (!join.find()) {
            throw new IOException("the agent printed no address to join: " + first.lastErrorLine());
        }
        return join.group();
    }

    private void fetch(ServerProcess first, String join) throws IOException {
        String options = options("client", join);
        String requests = Integer.toString(REQUESTS_PER_REPLICA * REPLICAS.size());
        show(options, "Fetch " + URL + " " + requests);
        var client = programs.run(TIMEOUT, java(options, Jvm.program(RepeatedFetch.class, URL, requests)));
        List<String> pages = client.output().lines().toList();
        String answers = "answered by " + String.join(", ", pages);
        if (!client.succeeded()) {
            add(Verdict.FAILED, client.lastLine());
        } else if (!REPLICAS.stream().allMatch(name -> Collections.frequency(pages, name) == REQUESTS_PER_REPLICA)) {
            add(Verdict.FAILED, answers + ", but expected " + REQUESTS_PER_REPLICA + " answers from each replica");
        } else {
            // The server logs each request in the Common Log Format, which starts with the client's address.
            String source = first.awaitLine("\"GET / ").split(" ", 2)[0];
            add(
                    InetAddress.ofLiteral(source).isLoopbackAddress() ? Verdict.FAILED : Verdict.HELD,
                    "from " + source + ", " + answers);
        }
    }

    private static String options(String name, String more) {
        return "name=" + name + ",network=backend,key-file=key,address=127.0.0.1," + more;
    }

    private void show(String options, String program) {
        report.command("", "java -javaagent:$(overlay-node agent --path)=" + options + " " + program);
    }

    private ProcessBuilder java(String options, List<String> java) {
        var command = new ArrayList<>(Jvm.withC1Only(Jvm.withDefaultFlags(java)));
        command.add(1, "-javaagent:" + agent + "=" + options);
        var process = new ProcessBuilder(onHost.apply(command)).directory(directory.toFile());
        // The agent also reads its options from the environment, which may be set up for the user's own cluster.
        process.environment().keySet().removeIf(name -> name.startsWith("DUNLIN_"));
        process.environment().put("XDG_RUNTIME_DIR", directory.toString());
        return process;
    }

    private void add(Verdict verdict, String seen) {
        report.add(result(verdict, seen));
    }

    static Result result(Verdict verdict, String seen) {
        return new Result("HTTP by name, encrypted", "client", "web", "Java agent", verdict, seen);
    }
}
