package com.example.clusters;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.topic.ITopic;
import java.util.List;
import java.util.function.Consumer;

/** A Hazelcast member with multicast discovery. Its messages go through a topic, and thus over TCP. */
final class HazelcastGroup implements Group {
    private final HazelcastInstance member;
    private final ITopic<String> topic;

    HazelcastGroup(String name, Consumer<String> receiver) {
        Config config = new Config()
                .setProperty("hazelcast.logging.type", "slf4j")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.partition.count", "23");
        config.getMemberAttributeConfig().setAttribute("name", name);
        JoinConfig join = config.getNetworkConfig().getJoin();
        // Auto-detection would query the metadata services of cloud providers.
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(true);
        member = Hazelcast.newHazelcastInstance(config);
        topic = member.getTopic("example");
        topic.addMessageListener(message -> receiver.accept(message.getMessageObject()));
    }

    @Override
    public String address() {
        return member.getCluster().getLocalMember().getAddress().getHost();
    }

    @Override
    public List<String> members() {
        return member.getCluster().getMembers().stream()
                .map(each -> each.getAttribute("name"))
                .toList();
    }

    @Override
    public void send(String text) {
        topic.publish(text);
    }
}
