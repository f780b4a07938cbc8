package io.dunlin.cluster.manager;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.NodeView;
import java.io.IOException;
import java.security.KeyPair;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Joins a temporary node again after the managers have dropped it (docs/adr/0063). It sends only ordinary join requests,
 * so the node gains nothing that a restart would not give it.
 *
 * <ol>
 *   <li>The node repeats its join with its current token and key. The managers' answer tells why it is out.
 *   <li>If it has merely departed, it joins with a new key, and thus with a new ID. Any other refusal is final.
 *   <li>Its next view must have the name that it had, because gossip cannot rename a running member.
 * </ol>
 *
 * <p>Confined to the worker's polling thread, except for {@link #refusal}.
 */
final class Readmission {
    private final Supplier<JoinToken> token;
    private final Host host;

    /** The key of the latest request. It is kept until it has departed, so that a lost response adds no second node. */
    private KeyPair keys;

    private String name;
    private boolean isNameInUse;
    private boolean isDue;
    private volatile Optional<String> refusal = Optional.empty();

    Readmission(Supplier<JoinToken> token, String name, KeyPair keys, Host host) {
        this.token = token;
        this.name = name;
        this.keys = keys;
        this.host = host;
    }

    /** Schedules an attempt if a rejection shows that the node is no longer a member. */
    void onRejected(RejectedException rejection) {
        isDue |= rejection.code() == RejectionCode.REMOVED || rejection.code() == RejectionCode.UNKNOWN_NODE;
    }

    /**
     * Joins again if that is due, and returns the new credentials.
     *
     * @throws IOException if the attempt has failed. It must be repeated unless there is a {@link #refusal}
     */
    Optional<Credentials> joinIfDue(Session session) throws IOException {
        while (isDue) {
            try {
                Credentials granted =
                        JoinClient.joinAgain(session, token.get(), name, keys).credentials();
                isDue = false;
                return Optional.of(granted);
            } catch (RejectedException e) {
                if (e.code() != RejectionCode.JOIN_OF_DEPARTED_NODE) {
                    refusal = finalCause(e);
                    throw e;
                }
                keys = Memberships.generateKeys(host);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> finalCause(RejectedException rejection) {
        if (rejection.code() == RejectionCode.OUTAGE
                || rejection.code() == RejectionCode.UNKNOWN_NODE) { // The latter comes from a replica that lags.
            return Optional.empty();
        }
        return Optional.of(
                rejection.code() == RejectionCode.JOIN_OF_REMOVED_NODE
                        ? "an operator has removed it with \"node rm\""
                        : String.valueOf(rejection.getMessage()));
    }

    /** Returns whether the node can run with a view. If it cannot, it is out for good. */
    boolean accepts(NodeView view) {
        if (view.name().isEmpty()) {
            return true; // This is the last view of a removed node.
        }
        if (isNameInUse && !view.name().equals(name)) {
            refusal = Optional.of("another node has taken its name \"" + name + "\"");
            return false;
        }
        name = view.name();
        isNameInUse = true;
        return true;
    }

    /** Returns why the node is out for good, or empty if it is a member or may become one again. */
    Optional<String> refusal() {
        return refusal;
    }
}
