package io.dunlin.common.host;

import java.security.Security;

/** The modules that a {@code jlink} image may lack. They are checked at the start, so that no later call fails obscurely. */
public enum JdkModule {
    NET("jdk.net"),
    LOGGING("java.logging"),
    /** X25519 and ECDSA, which are part of {@code java.base} since Java 22. jdeps does not report this module. */
    ELLIPTIC_CURVES("jdk.crypto.ec");

    /** Names a missing module and the remedy. It is not an {@code IOException}, because a retry cannot help. */
    public static final class MissingException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private MissingException(String message) {
            super(message);
        }
    }

    private final String module;

    JdkModule(String module) {
        this.module = module;
    }

    /**
     * Checks that the runtime has this module.
     *
     * @param user what needs it, such as "a swarm"
     * @throws MissingException if it is missing
     */
    public void require(String user) {
        if (ModuleLayer.boot().findModule(module).isEmpty() && !isProvidedOtherwise()) {
            throw new MissingException("the Java runtime in " + System.getProperty("java.home")
                    + " lacks the module " + module + ", which " + user + " needs: use a full JDK, or add " + module
                    + " to the --add-modules of jlink");
        }
    }

    /** The agent loads modules outside the boot layer, and an application may bring its own security provider. */
    private boolean isProvidedOtherwise() {
        return switch (this) {
            case NET -> hasClass("jdk.net.ExtendedSocketOptions");
            case LOGGING -> hasClass("java.util.logging.Logger");
            case ELLIPTIC_CURVES ->
                Runtime.version().feature() >= 22 || Security.getProviders("KeyAgreement.X25519") != null;
        };
    }

    private static boolean hasClass(String name) {
        try {
            Class.forName(name, false, JdkModule.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }
}
