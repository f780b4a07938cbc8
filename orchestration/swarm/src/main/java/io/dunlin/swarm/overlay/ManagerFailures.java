package io.dunlin.swarm.overlay;

import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.node.AllocationTimeoutException;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;

/** Translates a failed request to the managers into the exception that tells the node's caller whether to retry. */
final class ManagerFailures {
    private ManagerFailures() {}

    /** Translates the failure to look up a network. */
    static IllegalStateException ofLookup(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (Thread.currentThread().isInterrupted()) {
            return new RefusedException(Reason.INTERRUPTED, message, failure);
        }
        if (failure instanceof RejectedException rejected && rejected.code() == RejectionCode.UNKNOWN_NETWORK) {
            return new RefusedException(Reason.NOT_FOUND, message, failure);
        }
        return isTemporary(failure)
                ? new RefusedException(Reason.UNAVAILABLE, message, failure)
                : new IllegalStateException(message, failure);
    }

    /** Translates a request for addresses that got no result. Released callers catch an {@link IOException} for each cause. */
    static IOException ofAllocation(String endpoint, IOException failure) {
        String message = "endpoint \"" + endpoint + "\" has no address: " + failure.getMessage();
        IOException translated;
        if (Thread.currentThread().isInterrupted()) {
            translated = new InterruptedIOException(message);
        } else {
            translated = isTemporary(failure) ? new AllocationTimeoutException(message) : new IOException(message);
        }
        translated.initCause(failure);
        return translated;
    }

    /** Translates the managers' decision against a request for addresses. */
    static IllegalStateException ofRejection(Outcome.Rejected rejection) {
        return switch (rejection.reason()) {
            case EXHAUSTED -> new RefusedException(Reason.EXHAUSTED, AddressShortage.describe(rejection.message()));
            case EXISTS, IN_USE -> new RefusedException(Reason.ADDRESS_IN_USE, rejection.message());
            case NOT_ALLOWED ->
                new IllegalStateException(rejection.message(), new RejectedException(rejection.message()));
            default -> new IllegalStateException(rejection.message());
        };
    }

    private static boolean isTemporary(IOException failure) {
        return failure instanceof RejectedException rejected
                ? rejected.code() == RejectionCode.OUTAGE
                : !(failure instanceof UntrustedPeerException);
    }
}
