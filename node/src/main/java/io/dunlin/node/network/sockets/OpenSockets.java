package io.dunlin.node.network.sockets;

import io.dunlin.lb.FlowTable;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The socket stacks of a node's programs. Tells the load balancer which idle connections still have a socket. Thread-safe. */
public final class OpenSockets implements FlowTable.ClientSockets {
    private record Stack(Vni vni, SocketStack host) {}

    private final String ingress;
    private final List<Stack> stacks = new CopyOnWriteArrayList<>();

    public OpenSockets(String node) {
        this.ingress = EndpointRecord.ingressName(node);
    }

    /** Leaves out the ingress endpoint, whose sockets stay open when an outside client vanishes. */
    void add(Vni vni, String endpoint, SocketStack host) {
        stacks.removeIf(each -> each.host().isClosed());
        if (!endpoint.equals(ingress)) {
            stacks.add(new Stack(vni, host));
        }
    }

    List<SocketStack> stacks() {
        return stacks.stream().map(Stack::host).toList();
    }

    @Override
    public boolean isOpen(int vni, long clientHigh, long clientLow, int clientPort, IpAddress vip, int vipPort) {
        if (stacks.isEmpty()) {
            return false; // A node without sockets allocates nothing here.
        }
        var client = new IpAddress(clientHigh, clientLow);
        for (Stack stack : stacks) {
            if (stack.vni().value() == vni && stack.host().hasConnection(client, clientPort, vip, vipPort)) {
                return true;
            }
        }
        return false;
    }
}
