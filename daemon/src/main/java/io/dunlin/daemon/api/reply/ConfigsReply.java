package io.dunlin.daemon.api.reply;

import io.dunlin.swarm.StoredConfig;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reply that lists a swarm's configs. */
public record ConfigsReply(List<Config> configs) {
    /**
     * A config.
     *
     * @param created the creation time in RFC 3339 format
     * @param data the content in Base64, or null unless this config was requested by name or ID
     */
    public record Config(
            String id,
            String name,
            String created,
            Map<String, String> labels,

            @Nullable String data) {
        private static Config of(StoredConfig config, @Nullable String data) {
            return new Config(
                    config.id(),
                    config.name(),
                    config.created().truncatedTo(ChronoUnit.SECONDS).toString(),
                    new TreeMap<>(config.labels()),
                    data);
        }
    }

    /** Returns a reply without the configs' content. */
    public static ConfigsReply of(List<StoredConfig> configs) {
        return new ConfigsReply(
                configs.stream().map(each -> Config.of(each, null)).toList());
    }

    public static ConfigsReply of(StoredConfig config, byte[] content) {
        return new ConfigsReply(List.of(Config.of(config, Base64.getEncoder().encodeToString(content))));
    }
}
