package io.dunlin.daemon.api.reply;

import io.dunlin.swarm.SwarmSecret;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The reply that lists a swarm's secrets. It contains only metadata, never secret values. */
public record SecretsReply(List<Secret> secrets) {
    /** A secret, with its creation time in RFC 3339 format. */
    public record Secret(String id, String name, String created) {}

    public static SecretsReply of(List<SwarmSecret> secrets) {
        return new SecretsReply(secrets.stream()
                .map(each -> new Secret(
                        each.id(),
                        each.name(),
                        each.created().truncatedTo(ChronoUnit.SECONDS).toString()))
                .toList());
    }
}
