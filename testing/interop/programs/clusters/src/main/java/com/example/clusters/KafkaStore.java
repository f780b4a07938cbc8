package com.example.clusters;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topic that is replicated to every broker. Each broker leads one partition, so that any failure affects writes. */
final class KafkaStore implements Store {
    private static final String TOPIC = "records";

    private final List<String> members;
    private final Admin admin;
    private final KafkaProducer<Integer, String> producer;

    KafkaStore(List<String> members) {
        this.members = members;
        admin = Admin.create(settings(Map.of()));
        producer = new KafkaProducer<>(
                settings(Map.of("acks", "all", "linger.ms", 0)), new IntegerSerializer(), new StringSerializer());
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put(
                "bootstrap.servers",
                members.stream().map(member -> member + ":9092").toList());
        settings.put("request.timeout.ms", 5000);
        settings.put("socket.connection.setup.timeout.ms", 2000);
        return settings;
    }

    @Override
    public void write(int number, String value) throws ExecutionException, InterruptedException {
        producer.send(new ProducerRecord<>(TOPIC, number % members.size(), number, value))
                .get();
    }

    @Override
    public Map<Integer, String> readFrom(String member) throws ExecutionException, InterruptedException {
        int id = members.indexOf(member);
        while (partitions().get(id).leader().id() != id) {
            admin.electLeaders(ElectionType.PREFERRED, Set.of(new TopicPartition(TOPIC, id)))
                    .partitions()
                    .get();
        }
        List<TopicPartition> all = IntStream.range(0, members.size())
                .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                .toList();
        var records = new HashMap<Integer, String>();
        try (var consumer =
                new KafkaConsumer<>(settings(Map.of()), new IntegerDeserializer(), new StringDeserializer())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            while (all.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> records.put(record.key(), record.value()));
            }
        }
        return records;
    }

    /** Returns the active controller. */
    @Override
    public String leader() throws ExecutionException, InterruptedException {
        return members.get(admin.describeMetadataQuorum().quorumInfo().get().leaderId());
    }

    @Override
    public boolean isComplete() throws ExecutionException, InterruptedException {
        if (admin.describeCluster().nodes().get().size() < members.size()) {
            return false;
        }
        if (!admin.listTopics().names().get().contains(TOPIC)) {
            createTopic();
        }
        return partitions().stream()
                .allMatch(partition -> partition.isr().stream()
                        .map(broker -> broker.host())
                        .toList()
                        .containsAll(members));
    }

    /** Broker N is the preferred leader of partition N. */
    private void createTopic() throws ExecutionException, InterruptedException {
        int size = members.size();
        var replicas = new HashMap<Integer, List<Integer>>();
        for (int partition = 0; partition < size; partition++) {
            replicas.put(
                    partition,
                    IntStream.range(partition, partition + size)
                            .mapToObj(broker -> broker % size)
                            .toList());
        }
        admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get();
    }

    private List<TopicPartitionInfo> partitions() throws ExecutionException, InterruptedException {
        return admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get()
                .get(TOPIC)
                .partitions();
    }
}
