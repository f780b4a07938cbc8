package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;

/**
 * A request whose refusal by managers is an answer for people, and no failure of the node.
 *
 * @param asked does the work
 */
record SwarmAnswers(Request asked) implements Request {
    @Override
    public String name() {
        return asked.name();
    }

    @Override
    public String form() {
        return asked.form();
    }

    @Override
    public boolean isQuestion() {
        return asked.isQuestion();
    }

    @Override
    public boolean isStream() {
        return asked.isStream();
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        try {
            return asked.answer(request);
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }
}
