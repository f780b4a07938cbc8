package io.dunlin.common.host;

/** The modules that a {@code jlink} image may lack. They are checked at the start, so that no later call fails obscurely. */
public enum JdkModule {
    NET("jdk.net", "jdk.net.ExtendedSocketOptions"),
    LOGGING("java.logging", "java.util.logging.Logger");

    /** Names a missing module and the remedy. It is not an {@code IOException}, because a retry cannot help. */
    public static final class MissingException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private MissingException(String message) {
            super(message);
        }
    }

    private final String module;
    private final String className;

    JdkModule(String module, String className) {
        this.module = module;
        this.className = className;
    }

    /**
     * Checks that the runtime has this module.
     *
     * @param user what needs it, such as "a swarm"
     * @throws MissingException if it is missing
     */
    public void require(String user) {
        if (ModuleLayer.boot().findModule(module).isEmpty() && !hasClass()) {
            throw new MissingException("the Java runtime in " + System.getProperty("java.home")
                    + " lacks the module " + module + ", which " + user + " needs: use a full JDK, or add " + module
                    + " to the --add-modules of jlink");
        }
    }

    /** The agent loads modules outside the boot layer. */
    private boolean hasClass() {
        try {
            Class.forName(className, false, JdkModule.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException _) {
            return false;
        }
    }
}
