package io.dunlin.agent.options;

import io.dunlin.overlay.settings.Wording;

/** Names the agent's options in messages. */
record AgentWording() implements Wording {
    @Override
    public String option(String name) {
        return name;
    }

    @Override
    public String option(String name, String value) {
        return name + "=" + value;
    }
}
