package io.dunlin.agent.options;

import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The name of one of the agent's options. {@link AgentOptions} describes the values of the constants, and the other options
 * are rows of {@link NodeSettings}.
 */
final class Option {
    static final String VARIABLE_PREFIX = "DUNLIN_";

    private static final List<Option> OWN = new ArrayList<>();

    static final Option NAME = add("name", "web", Kind.SINGLE);
    static final Option NETWORK = add("network", "backend", Kind.SINGLE);
    static final Option JOIN = add("join", "host1", Kind.REPEATABLE);
    static final Option SERVICE = add("service", "web", Kind.SINGLE);
    static final Option READY = add("ready", "8080", Kind.SINGLE);
    static final Option ALLOW_FROM = add("allow-from", "api:5432", Kind.REPEATABLE);
    static final Option ALLOW_MODE = add("allow-mode", "audit", Kind.SINGLE);
    static final Option RULES = add("rules", "own", Kind.SINGLE);
    static final Option LABEL = add("label", "team=ops", Kind.REPEATABLE);
    static final Option KUBERNETES_DOMAIN = add("kubernetes-domain", "shop.svc.cluster.local", Kind.SINGLE);
    static final Option OVERLAY_NAME = add("overlay-name", "web", Kind.REPEATABLE);
    static final Option PRIVATE = add("private", "true", Kind.FLAG);
    static final Option HOST_PORT = add("host-port", "8081", Kind.REPEATABLE);
    static final Option ENCRYPTED = add("encrypted", "true", Kind.FLAG);
    static final Option PLAINTEXT = add("plaintext", "true", Kind.FLAG);
    static final Option MULTICAST = add("multicast", "true", Kind.FLAG);
    static final Option KEY_FILE = add("key-file", "cluster.key", Kind.SINGLE);
    static final Option TOKEN_FILE = add("token-file", "worker.token", Kind.SINGLE);
    static final Option STATE = add("state", "/var/lib/web/dunlin", Kind.SINGLE);
    static final Option CONFIG = add("config", "node.yaml", Kind.SINGLE);
    static final Option ADDRESS = add("address", "192.168.39.1", Kind.SINGLE);
    static final Option STATUS_PORT = add("status-port", "9464", Kind.SINGLE);
    static final Option SUBNET = add("subnet", "10.1.0.0/24", Kind.REPEATABLE);
    static final Option LISTEN = add("listen", "overlay", Kind.SINGLE);
    static final Option CIPHER_DIRECTORY = add("cipher-directory", "/dunlin", Kind.SINGLE);
    static final Option WAIT = add("wait", "30s", Kind.SINGLE);
    static final Option LOG = add("log", "info", Kind.SINGLE);

    static final List<Option> ALL = withNodeSettings();

    private enum Kind {
        SINGLE,
        FLAG,
        REPEATABLE
    }

    private final String key;
    private final String example;
    private final Kind kind;
    private final @Nullable Setting<?> setting;

    private Option(String key, String example, Kind kind, @Nullable Setting<?> setting) {
        this.key = key;
        this.example = example;
        this.kind = kind;
        this.setting = setting;
    }

    private static Option add(String key, String example, Kind kind) {
        var option = new Option(key, example, kind, null);
        OWN.add(option);
        return option;
    }

    private static List<Option> withNodeSettings() {
        var all = new ArrayList<>(OWN);
        for (Setting<?> setting : NodeSettings.all()) {
            if (!setting.option().isEmpty()) {
                all.add(new Option(setting.option(), setting.example(), Kind.SINGLE, setting));
            }
        }
        return List.copyOf(all);
    }

    /** Returns the name in the {@code -javaagent} flag, such as {@code key-file}. */
    String key() {
        return key;
    }

    /** Returns the name of the variable without its prefix, such as {@code KEY_FILE}. */
    String name() {
        return key.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Returns the name of the environment variable, such as {@code DUNLIN_KEY_FILE}. */
    String variable() {
        return VARIABLE_PREFIX + name();
    }

    String example() {
        return example;
    }

    /** Returns the node setting that the option spells, if any. */
    @Nullable
    Setting<?> setting() {
        return setting;
    }

    /** Returns whether the option may be given without a value, which then is {@code true}. */
    boolean isFlag() {
        return kind == Kind.FLAG;
    }

    boolean isRepeatable() {
        return kind == Kind.REPEATABLE;
    }
}
