package com.example.clusters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import kafka.Kafka;
import kafka.tools.StorageTool;

/**
 * A Kafka server in KRaft mode that is both broker and controller. It has no {@code advertised.listeners}, so it
 * advertises the name that the JVM reports for itself. Arguments: {@code NAME MEMBER...}
 */
public final class KafkaMember {
    private static final String CLUSTER_ID = "ZXhhbXBsZS1jbHVzdGVyIQ";

    private KafkaMember() {}

    public static void main(String[] arguments) throws IOException {
        String name = arguments[0];
        List<String> members = List.of(arguments).subList(1, arguments.length);
        var voters = new StringJoiner(",");
        members.forEach(member -> voters.add(members.indexOf(member) + "@" + member + ":9093"));
        String file = Files.writeString(
                        Path.of(name + ".properties"), """
                        process.roles=broker,controller
                        node.id=%d
                        log.dirs=%s
                        listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                        controller.listener.names=CONTROLLER
                        controller.quorum.voters=%s
                        controller.quorum.fetch.timeout.ms=4000
                        broker.heartbeat.interval.ms=1000
                        broker.session.timeout.ms=6000
                        initial.broker.registration.timeout.ms=120000
                        min.insync.replicas=2
                        log.cleaner.dedupe.buffer.size=2097152
                        """.formatted(members.indexOf(name), name, voters))
                .toString();
        StorageTool.execute(new String[] {"format", "--ignore-formatted", "-t", CLUSTER_ID, "-c", file}, System.out);
        System.out.println("member started");
        Kafka.main(new String[] {file});
    }
}
