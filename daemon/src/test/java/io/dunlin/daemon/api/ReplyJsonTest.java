package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.TasksReply;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests which fields a reply has after the command line has read it and printed it again. */
class ReplyJsonTest {
    private static JsonNode withoutValues(Class<?> reply) throws IOException {
        return ReplyJson.MAPPER.valueToTree(ReplyJson.MAPPER.readValue("{}", reply));
    }

    @Test
    void aMissingListIsEmptyUnlessItIsOptional() throws IOException {
        assertThat(withoutValues(NodesReply.class).toString()).isEqualTo("{\"nodes\":[]}");
        assertThat(withoutValues(ReloadReply.class).has("keyFile")).isFalse();
        assertThat(withoutValues(ServicesReply.Backend.class).has("avoided")).isFalse();
    }

    @Test
    void theDocumentedNullsAreWritten() throws IOException {
        assertThat(withoutValues(TasksReply.Task.class).toString()).contains("\"exitCode\":null", "\"result\":null");
        assertThat(withoutValues(ServiceTasks.class).toString())
                .contains("\"replicas\":null", "\"rollbackPolicy\":null", "\"update\":null");
        assertThat(withoutValues(ServiceTasks.Update.class).toString()).contains("\"completed\":null");
        assertThat(withoutValues(ServicesReply.Service.class).toString()).contains("\"health\":null");
    }
}
