package com.example.clusters;

import java.util.List;
import java.util.function.Consumer;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.Receiver;
import org.jgroups.stack.IpAddress;

/** A channel with the default stack of JGroups, {@code udp.xml}, which multicasts both discovery and messages. */
final class JGroupsGroup implements Group {
    private final JChannel channel;

    JGroupsGroup(String name, Consumer<String> receiver) throws Exception {
        channel = new JChannel().name(name).setReceiver(new Receiver() {
            @Override
            public void receive(Message message) {
                receiver.accept(message.getObject());
            }
        });
        channel.connect("example");
    }

    @Override
    public String address() {
        var own = (IpAddress) channel.getProtocolStack().getTransport().localPhysicalAddress();
        return own.getIpAddress().getHostAddress();
    }

    @Override
    public List<String> members() {
        return channel.getView().getMembers().stream().map(Object::toString).toList();
    }

    @Override
    public void send(String text) throws Exception {
        channel.send(new ObjectMessage(null, text));
    }
}
