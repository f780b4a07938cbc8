package io.dunlin.node.network.events;

import io.dunlin.node.ClusterListener;
import io.dunlin.node.ServiceMember;
import java.util.List;
import java.util.function.Consumer;

/** Passes on the members of one service, beginning with the current ones even if there are none. Confined to its subscription. */
public final class MembersFilter implements ClusterListener {
    private final String network;
    private final String service;
    private final Consumer<List<ServiceMember>> listener;
    private boolean hasReported;

    public MembersFilter(String network, String service, Consumer<List<ServiceMember>> listener) {
        this.network = network;
        this.service = service;
        this.listener = listener;
    }

    @Override
    public void membersChanged(String changedNetwork, String changedService, List<ServiceMember> members) {
        if (changedNetwork.equals(network) && changedService.equalsIgnoreCase(service)) {
            hasReported = true;
            listener.accept(members);
        }
    }

    @Override
    public void initialized() {
        if (!hasReported) {
            listener.accept(List.of());
        }
    }
}
