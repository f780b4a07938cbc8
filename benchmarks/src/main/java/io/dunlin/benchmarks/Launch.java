package io.dunlin.benchmarks;

/**
 * The jar's entry point. It is compiled for an old Java release (see benchmarks/pom.xml), so that an outdated JVM says
 * which version is needed instead of throwing an UnsupportedClassVersionError. It therefore loads {@code Suite} by name.
 */
public final class Launch {
    private static final int MIN_JAVA_VERSION = 25;

    private Launch() {}

    public static void main(String[] arguments) throws Exception {
        String version = System.getProperty("java.specification.version", "unknown");
        if (!version.matches("\\d+") || Integer.parseInt(version) < MIN_JAVA_VERSION) {
            System.err.println("benchmarks.jar needs Java " + MIN_JAVA_VERSION + " or newer, but this is Java "
                    + version + " (" + System.getProperty("java.home")
                    + "): in a checkout, benchmarks/run finds a suitable JDK");
            System.exit(2);
        }
        Class.forName("io.dunlin.benchmarks.Suite")
                .getMethod("main", String[].class)
                .invoke(null, (Object) arguments);
    }
}
