package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.util.List;

/** How the node is. */
record StatusRequest(OverlayNode node, NetworkReconciler kept, NamedServices services) implements Request {
    @Override
    public String name() {
        return "status";
    }

    @Override
    public String form() {
        return "{\"ask\":\"status\"}";
    }

    @Override
    public boolean isQuestion() {
        return true;
    }

    @Override
    public Answer answer(JsonNode request) {
        return Answer.of(StatusReply.of(node, services.all().services(), waiting(kept)));
    }

    static List<StatusReply.Waiting> waiting(NetworkReconciler kept) {
        return kept.waiting().stream()
                .map(each -> new StatusReply.Waiting(each.what(), each.why()))
                .toList();
    }
}
