package io.dunlin.agent.options;

import java.util.Locale;

/** The names of the agent's options. {@link AgentOptions} describes their values. */
enum Option {
    NAME("web"),
    NETWORK("backend"),
    CLUSTER("production"),
    JOIN("host1"),
    SERVICE("web"),
    READY("8080"),
    ALLOW_FROM("api:5432"),
    ALLOW_MODE("audit"),
    RULES("own"),
    LABEL("team=ops"),
    KUBERNETES_DOMAIN("shop.svc.cluster.local"),
    OVERLAY_NAME("web"),
    PRIVATE("true"),
    HOST_PORT("8081"),
    ENCRYPTED("true"),
    PLAINTEXT("true"),
    MULTICAST("true"),
    KEY_FILE("cluster.key"),
    TOKEN_FILE("worker.token"),
    STATE("/var/lib/web/dunlin"),
    CONFIG("node.yaml"),
    ADDRESS("192.168.39.1"),
    ADVERTISE("192.168.39.1"),
    DATA_PATH_PORT("4790"),
    STATUS_PORT("9464"),
    SUBNET("10.1.0.0/24"),
    LISTEN("overlay"),
    CIPHER_DIRECTORY("/dunlin"),
    GRACE_PERIOD("15s"),
    PADDING("0"),
    WAIT("30s"),
    LOG("info");

    static final String VARIABLE_PREFIX = "DUNLIN_";

    private final String example;

    Option(String example) {
        this.example = example;
    }

    /** Returns the name in the {@code -javaagent} flag, such as {@code key-file}. */
    String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the name of the environment variable, such as {@code DUNLIN_KEY_FILE}. */
    String variable() {
        return VARIABLE_PREFIX + name();
    }

    String example() {
        return example;
    }

    /** Returns whether the option may be given without a value, which then is {@code true}. */
    boolean isFlag() {
        return this == PRIVATE || this == ENCRYPTED || this == PLAINTEXT || this == MULTICAST;
    }

    boolean isRepeatable() {
        return this == JOIN
                || this == SUBNET
                || this == ALLOW_FROM
                || this == LABEL
                || this == HOST_PORT
                || this == OVERLAY_NAME;
    }
}
