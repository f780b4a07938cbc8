package io.dunlin.daemon.cni;

/** A call that fails, with the number that the specification gives to the reason (section 5, "Error"). */
final class CniException extends Exception {
    private static final long serialVersionUID = 1;

    static final int INCOMPATIBLE_VERSION = 1;
    static final int INVALID_ENVIRONMENT = 4;
    static final int INVALID_CONFIGURATION = 7;
    static final int TRY_AGAIN_LATER = 11;

    /** The first number that is a plugin's own. */
    static final int NOT_AS_ATTACHED = 100;

    private final int code;

    CniException(int code, String message) {
        super(message);
        this.code = code;
    }

    CniException(int code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    int code() {
        return code;
    }
}
