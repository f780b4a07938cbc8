package io.dunlin.kubernetes.objects;

import java.io.IOException;

/** Reports input that would need more memory than a limit allows. The message names the limit. */
public final class LimitException extends IOException {
    private static final long serialVersionUID = 1;

    public LimitException(String message) {
        super(message);
    }

    /** Throws if the total footprint of all objects exceeds its limit. */
    public static void checkTotal(long bytes) throws LimitException {
        if (bytes > ApiObject.MAX_TOTAL_BYTES) {
            throw new LimitException("the Services and EndpointSlices of all namespaces need more than "
                    + (ApiObject.MAX_TOTAL_BYTES >> 20) + " MiB");
        }
    }
}
