package io.dunlin.agent.options;

import io.dunlin.overlay.settings.Wording;

/**
 * Names the agent's options in messages.
 *
 * @param encryptionOption the option with which the user has required encryption
 */
record AgentWording(String encryptionOption) implements Wording {
    @Override
    public String option(String name) {
        return name;
    }

    @Override
    public String option(String name, String value) {
        return name + "=" + value;
    }
}
