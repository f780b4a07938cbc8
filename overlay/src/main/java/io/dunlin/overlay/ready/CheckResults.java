package io.dunlin.overlay.ready;

import java.util.Optional;

/**
 * What the checks of an application have shown so far. Silence never replaces an answer.
 *
 * @param whyNotReady the answer in force, which is empty if the application is ready
 * @param failures the negative answers since the last positive one, up to the threshold
 * @param silentRounds the rounds since the last answer. Unlike time, these hardly advance while the JVM is paused
 * @param fault what is wrong with the check itself
 */
public record CheckResults(Optional<String> whyNotReady, int failures, int silentRounds, Optional<String> fault) {
    public static final CheckResults NONE =
            new CheckResults(Optional.of("the readiness check has not answered yet"), 0, 0, Optional.empty());

    /** A round takes at least a second, and Kubernetes' default probe also gives up after 30 seconds. */
    public static final int MAX_SILENT_ROUNDS = 30;

    /** Returns the results of a check that has thrown. The message is left out, because the status port is public. */
    static CheckResults thrown(Throwable failure) {
        Optional<String> reason =
                Optional.of("the readiness check threw " + failure.getClass().getName());
        return new CheckResults(reason, 0, 0, reason);
    }

    public CheckResults afterAnswer(Optional<String> answer, int threshold) {
        int count = answer.isEmpty() ? 0 : Math.min(failures + 1, threshold);
        boolean staysReady = whyNotReady.isEmpty() && count < threshold;
        return new CheckResults(staysReady ? whyNotReady : answer, count, 0, Optional.empty());
    }

    public CheckResults afterSilence(String cause) {
        return silentRounds + 1 < MAX_SILENT_ROUNDS
                ? new CheckResults(whyNotReady, failures, silentRounds + 1, fault)
                : new CheckResults(
                        whyNotReady,
                        failures,
                        MAX_SILENT_ROUNDS,
                        Optional.of("the readiness check does not answer: " + cause));
    }

    public boolean isUnresponsive() {
        return silentRounds == MAX_SILENT_ROUNDS;
    }
}
