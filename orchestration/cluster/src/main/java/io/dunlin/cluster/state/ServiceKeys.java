package io.dunlin.cluster.state;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The keys of a service's {@linkplain ServiceEntry#settings() settings} that the state machine interprets, and the
 * rules by which it treats all keys. The rules depend only on the spelling of a key, so that they also classify the
 * keys that a later version writes. Changing a rule makes managers of different versions diverge.
 */
public final class ServiceKeys {
    /** The task specification. A service without this setting has no tasks. */
    public static final String RUN = "run";

    /** The previous task specification, which a rollback restores. */
    public static final String PREVIOUS_RUN = "before.run";

    /** The task kind, such as program or image. */
    public static final String KIND = "run.kind";

    /** The prefix of the keys that need {@link ClusterState#EXTENDED_LEVEL}. */
    public static final String EXTENDED_PREFIX = "tasks.v7.";

    /** Marks a job. Unlike most task settings, nodes receive it with the service. */
    public static final String JOB = EXTENDED_PREFIX + "job";

    /**
     * The name of the secret that holds the service's registry credentials. They are no part of the task specification,
     * so that changing them replaces no task. Nodes receive this setting with the service.
     */
    public static final String CREDENTIALS = EXTENDED_PREFIX + "credentials";

    /** The registry credentials that belong to the previous task specification. */
    public static final String PREVIOUS_CREDENTIALS = "before.credentials";

    /** The access rules, separated by commas. Absent if the service is open to all. */
    public static final String ALLOW_FROM = "policy.allowFrom";

    /** The mode of the access rules. Absent if they are enforced. */
    public static final String ALLOW_MODE = "policy.mode";

    /** What the spelling of a key can decide. A key without traits is part of the definition, and only for managers. */
    public enum Trait {
        /** Every node in the service's networks receives the setting. Task settings may contain credentials. */
        SENT_TO_NODES(key ->
                key.equals(JOB) || key.equals(CREDENTIALS) || !hasPrefix(key, RUN, "tasks.", "renewal.", "before.")),
        /** The setting is no part of the definition: it counts as no change, and a rollback does not restore it. */
        BOOKKEEPING(key ->
                hasPrefix(key, "before.", "renewal.progress.", "renewal.wentBack", "run.changedMillis", CREDENTIALS)),
        /** A service with the setting needs {@link ClusterState#EXTENDED_LEVEL}. */
        EXTENDED(key -> key.equals(ALLOW_FROM) || key.startsWith(EXTENDED_PREFIX));

        @SuppressWarnings("ImmutableEnumChecker") // The rules are pure functions.
        private final Predicate<String> rule;

        Trait(Predicate<String> rule) {
            this.rule = rule;
        }

        boolean appliesTo(String key) {
            return rule.test(key);
        }
    }

    private ServiceKeys() {}

    /**
     * Returns a key, or the common prefix of several, after checking that it has exactly the intended traits. The
     * codecs declare their constants in this way, so a badly named key fails every test that stores a service.
     */
    public static String declare(String key, Trait... intended) {
        List<Trait> actual =
                Stream.of(Trait.values()).filter(trait -> trait.appliesTo(key)).toList();
        if (!Set.copyOf(actual).equals(Set.of(intended))) {
            throw new IllegalArgumentException("the spelling of the key " + key + " gives it the traits " + actual
                    + ", not " + List.of(intended) + ": rename it");
        }
        return key;
    }

    private static boolean hasPrefix(String key, String... prefixes) {
        for (String prefix : prefixes) {
            if (key.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
