package io.dunlin.daemon.handlers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.desired.FileReload;
import java.io.IOException;

/** Brings the node to what its file says now, or says what that would do. */
record ReloadRequest(FileReload reload) implements Request {
    @Override
    public String name() {
        return "reload";
    }

    @Override
    public String form() {
        return "{\"ask\":\"reload\"}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        boolean isCheck = new RequestFields(request, "ask", "check").yesOrNo("check");
        try {
            return Answer.of(ReloadReply.of(isCheck ? reload.check() : reload.run()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is ending", e);
        }
    }
}
