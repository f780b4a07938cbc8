package com.example.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.tools.ConsumerPerformance;
import org.apache.kafka.tools.ProducerPerformance;

/**
 * One Kafka broker, and Kafka's own producer and consumer performance tools. The tools run repeatedly in one JVM, so that
 * they are measured after JIT compilation. They count records instead of time, so each run has a fixed size.
 */
final class KafkaApplication implements Application {
    private static final String CLUSTER_ID = "ZXhhbXBsZS1jbHVzdGVyIQ";
    private static final int RECORD_BYTES = 1000;
    private static final int PRODUCED_PER_SECOND = 80_000;
    private static final int CONSUMED_PER_SECOND = 300_000;
    private static final int MAX_RECORDS = 400_000;
    private static final Pattern PRODUCED = Pattern.compile("(\\d+) records sent, ([\\d.]+) records/sec.* 99.9th");

    private final String address;
    private final int port;
    private final Path directory;
    private String settings;
    private String payload;
    private int storedRecords;

    KafkaApplication(String host, int port, Path directory) {
        this.address = host + ":" + port;
        this.port = port;
        this.directory = directory;
    }

    @Override
    public void serve() throws IOException {
        var broker = new Properties();
        broker.putAll(Security.kafkaSettings());
        broker.put("process.roles", "broker,controller");
        broker.put("node.id", "1");
        broker.put("log.dirs", directory.resolve("log").toString());
        broker.put("listeners", "DATA://:" + port + ",CONTROLLER://127.0.0.1:" + (port + 1));
        broker.put("advertised.listeners", "DATA://" + address);
        broker.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,DATA:" + (Security.IS_TLS ? "SSL" : "PLAINTEXT"));
        broker.put("inter.broker.listener.name", "DATA");
        broker.put("controller.listener.names", "CONTROLLER");
        broker.put("controller.quorum.voters", "1@127.0.0.1:" + (port + 1));
        broker.put("offsets.topic.replication.factor", "1");
        broker.put("offsets.topic.num.partitions", "1");
        broker.put("group.initial.rebalance.delay.ms", "0");
        // The log is in memory, so old segments must go quickly. The consumer's topic stays below this size.
        broker.put("log.retention.bytes", "500000000");
        broker.put("log.segment.bytes", "100000000");
        broker.put("log.retention.check.interval.ms", "1000");
        broker.put("log.initial.task.delay.ms", "0");
        broker.put("log.segment.delete.delay.ms", "0");
        StorageTool.execute(new String[] {"format", "-t", CLUSTER_ID, "-c", save(broker)}, System.err);
        new KafkaRaftServer(KafkaConfig.fromProps(broker, false), Time.SYSTEM).startup();
    }

    @Override
    public void connect() throws IOException {
        var client = new Properties();
        client.putAll(Security.kafkaSettings());
        client.put("bootstrap.servers", address);
        settings = save(client);
        // Without a file, the producer tool spends most of its time generating random payloads.
        payload = Files.writeString(directory.resolve("payload"), "x".repeat(RECORD_BYTES))
                .toString();
    }

    private String save(Properties properties) throws IOException {
        Path file = directory.resolve("kafka.properties");
        try (var out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
        return file.toString();
    }

    @Override
    public double measure(String load, double seconds) throws Exception {
        boolean isProducer = load.equals("kafka-produce");
        int records = (int) Math.min(seconds * (isProducer ? PRODUCED_PER_SECOND : CONSUMED_PER_SECOND), MAX_RECORDS);
        if (isProducer) {
            return produce("written", records);
        }
        if (storedRecords < records) {
            produce("read", records - storedRecords);
            storedRecords = records;
        }
        return consume(records);
    }

    private double produce(String topic, int records) throws Exception {
        String output = run(ProducerPerformance::main, topic, records, "--throughput", "-1", "--payload-file", payload);
        Matcher result = PRODUCED.matcher(output);
        if (!result.find() || Integer.parseInt(result.group(1)) != records) {
            throw new IOException("The producer did not send " + records + " records: " + output);
        }
        return Double.parseDouble(result.group(2));
    }

    /** Returns the rate of fetching, which excludes the time to join the consumer group. */
    private double consume(int records) throws Exception {
        List<String> lines =
                run(ConsumerPerformance::main, "read", records).lines().toList();
        List<String> names = List.of(lines.get(0).split(", "));
        String[] values = lines.get(lines.size() - 1).split(", ");
        if (Long.parseLong(values[names.indexOf("data.consumed.in.nMsg")]) < records) {
            throw new IOException("The consumer did not receive " + records + " records: " + lines);
        }
        return Double.parseDouble(values[names.indexOf("fetch.nMsg.sec")]);
    }

    private interface Tool {
        void main(String[] arguments) throws Exception;
    }

    /** Runs a tool, and returns what it printed. */
    private String run(Tool tool, String topic, int records, String... options) throws Exception {
        var arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of("--bootstrap-server", address, "--command-config", settings));
        arguments.addAll(List.of("--topic", topic, "--num-records", Integer.toString(records)));
        PrintStream console = System.out;
        var output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            tool.main(arguments.toArray(String[]::new));
        } finally {
            System.setOut(console);
        }
        return output.toString(UTF_8);
    }
}
