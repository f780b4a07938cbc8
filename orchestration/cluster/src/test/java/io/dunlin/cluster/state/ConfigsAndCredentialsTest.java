package io.dunlin.cluster.state;

import static io.dunlin.cluster.state.ExtendedSwarm.createService;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.RemoveSecret;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the configs and registry credentials that are stored among the secrets. */
class ConfigsAndCredentialsTest {
    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.EXTENDED_LEVEL);

    private static CreateSecret secret(String name, int length) {
        return new CreateSecret(new SecretEntry(name, name, "x".repeat(length), 0));
    }

    private static String using(String... names) {
        return new EncodedTaskSpec(List.of(names), "{}").text();
    }

    /** Returns an update that keeps the current credentials for a rollback if it replaces the specification. */
    private Command update(String run, String credentials) {
        var settings = new TreeMap<>(swarm.service("s").settings());
        String previous = settings.put(ServiceKeys.RUN, run);
        if (!run.equals(previous)) {
            settings.put(ServiceKeys.PREVIOUS_RUN, previous);
            settings.put(ServiceKeys.PREVIOUS_CREDENTIALS, settings.get(ServiceKeys.CREDENTIALS));
        }
        settings.put(ServiceKeys.CREDENTIALS, credentials);
        return new Command.UpdateService("s", List.of(), settings);
    }

    private List<String> stored() {
        return swarm.state.secrets().all().stream().map(SecretEntry::name).toList();
    }

    @Test
    void messagesCallAConfigAConfig() {
        swarm.commit(
                new CreateSecret(new SecretEntry("id", "config:site", "x", 1, new TreeMap<>(Map.of("team", "blue")))));
        swarm.commit(secret("site", 1));
        swarm.commit(createService("s", "web", "a", using("config:site")));
        swarm.assertRejected(secret("config:site", 1), Reason.EXISTS, "config site already exists");
        swarm.assertRejected(new RemoveSecret("config:site"), Reason.IN_USE, "config site is in use by service web");
        swarm.assertRejected(
                swarm.update("s", using("config:other")),
                Reason.NOT_FOUND,
                "config other not found: run \"overlay-node config ls\"");
    }

    @Test
    void configsDoNotCrowdOutSecrets() {
        swarm.commit(secret("config:large", Secrets.MAX_TOTAL_LENGTH));
        swarm.assertRejected(secret("config:more", 1), Reason.EXHAUSTED, "remove some configs");
        swarm.commit(secret("password", 100));
    }

    @Test
    void credentialsAreKeptWhileAServiceOrARollbackNeedsThem() {
        swarm.commit(secret("registry:1", 1));
        swarm.commit(secret("registry:2", 1));
        swarm.commit(createService("s", "web", "a", "first"));
        swarm.commit(update("first", "registry:1"));
        swarm.commit(update("second", "registry:2"));
        assertThat(stored()).containsExactly("registry:1", "registry:2");

        swarm.commit(update("third", "registry:2"));
        assertThat(stored()).containsExactly("registry:2");
        swarm.assertRejected(update("third", "registry:1"), Reason.NOT_FOUND, "pass the credentials again");

        swarm.commit(new RemoveService("s"));
        assertThat(stored()).isEmpty();
    }

    @Test
    void credentialsThatWereNeverUsedExpire() {
        swarm.commit(createService("s", "web", "a", using()));
        swarm.commit(secret("registry:1", 1));
        swarm.commit(secret("config:unused", 1));
        swarm.commit(swarm.update("s", "first"));
        assertThat(stored()).contains("registry:1");
        swarm.pass(Secrets.UNUSED_CREDENTIALS_LIFETIME.toMillis() + 1);
        swarm.commit(swarm.update("s", "second"));
        assertThat(stored()).containsExactly("config:unused");
    }
}
