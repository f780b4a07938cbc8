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
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Puts two JVMs on an encrypted network with the Java agent, and makes an HTTP request by name from one to the other.
 * Both use 127.0.0.1 as their underlay address, so the check needs no privileges and works on any operating system.
 *
 * @param agent the agent's jar
 * @param directory an empty private directory, which is the working directory of both JVMs
 * @param onHost returns the command line that runs a command on the host of the JVMs
 */
record AgentCheck(
        Programs programs, Path agent, Path directory, UnaryOperator<List<String>> onHost, DemoReport report) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String URL = "http://web/";

    /** Matches the address that the agent prints at startup, which has another port if the default one is taken. */
    private static final Pattern JOIN = Pattern.compile("join=[\\d.]+(:\\d+)?");

    void run() throws IOException {
        report.heading("Putting two unchanged Java programs on an encrypted network, with one flag each");
        writeKey();
        String page = "42 ducks " + UUID.randomUUID();
        Files.writeString(Files.createDirectory(directory.resolve("www")).resolve("index.html"), page);

        var server = startServer();
        try {
            fetch(server, page);
        } finally {
            server.stop(programs);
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

    private ServerProcess startServer() throws IOException {
        String options = options("web", "listen=overlay");
        show(options, "-m jdk.httpserver -b 0.0.0.0 -p 80");
        String www = directory.resolve("www").toString();
        var server = ServerProcess.start(
                programs,
                "the JDK's file server",
                java(options, Jvm.module("jdk.httpserver", "-b", "0.0.0.0", "-p", "80", "-d", www)),
                "URL http",
                directory.resolve("web.log"));
        server.awaitReady();
        report.step("the JDK's file server listens on port 80 of the overlay, and on no port 80 of the host");
        return server;
    }

    private void fetch(ServerProcess server, String page) throws IOException {
        var join = JOIN.matcher(Files.readString(directory.resolve("web.log")));
        if (!join.find()) {
            throw new IOException("the agent printed no address to join: " + server.lastErrorLine());
        }
        String options = options("client", join.group());
        show(options, "Fetch " + URL);
        var client = programs.run(TIMEOUT, java(options, Jvm.program(JdkFetch.class, URL, "10")));
        if (!client.succeeded()) {
            add(Verdict.FAILED, client.lastLine());
        } else if (!client.output().equals(page)) {
            add(Verdict.FAILED, "the response differs from the file");
        } else {
            // The server logs each request in the Common Log Format, which starts with the client's address.
            String source = server.awaitLine("\"GET / ").split(" ", 2)[0];
            add(
                    InetAddress.ofLiteral(source).isLoopbackAddress() ? Verdict.FAILED : Verdict.HELD,
                    "intact; the server saw " + source);
        }
    }

    private static String options(String name, String more) {
        return "name=" + name + ",network=backend,private,key-file=key,address=127.0.0.1," + more;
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
