package io.dunlin.cli;

import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node agent}: locates the Java agent. */
@Command(
        name = "agent",
        description = {
            "Locate the Java agent, which puts an unchanged JVM program on the overlay.",
            "The agent needs Java 25 or later, but neither root nor a running node. Its options follow the path of the jar, separated by commas."
        },
        footer = {
            "  overlay-node keys create cluster.key",
            "  java -javaagent:$(overlay-node agent --path)=name=web,key-file=cluster.key -jar web.jar",
            "  java -javaagent:$(overlay-node agent --path)=name=api,key-file=cluster.key,join=host1 -jar api.jar"
        })
final class AgentCommand extends ConsoleCommand implements Runnable {
    @Option(names = "--path", description = "Print only the path of the agent's jar.")
    private boolean pathOnly;

    @Override
    public void run() {
        Path jar = AgentJar.find();
        if (pathOnly) {
            out().println(jar);
        } else {
            out().println("To put a JVM program on the overlay, start it with the agent:");
            out().println("  java -javaagent:" + jar + "=name=NAME,key-file=FILE[,join=HOST] -jar app.jar");
        }
        out().flush();
    }
}
