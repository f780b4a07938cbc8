package io.dunlin.cli;

/**
 * The jar's entry point. This class is compiled for an old Java release (see cli/pom.xml), so that an outdated JVM
 * prints a one-line error instead of an UnsupportedClassVersionError. For the same reason it avoids recent language
 * features and loads {@code Main} by name.
 */
public final class Launch {
    private static final int MIN_JAVA_VERSION = 25;

    private Launch() {}

    public static void main(String[] arguments) throws Exception {
        String version = System.getProperty("java.specification.version", "unknown");
        if (!recentEnough(version)) {
            System.err.println(
                    "overlay-node needs Java " + MIN_JAVA_VERSION + " or newer, but this is Java " + version + " ("
                            + System.getProperty("java.home")
                            + "): run ./overlay-node, which finds a suitable JDK; tools/fetch-jdk downloads one");
            System.exit(2);
        }
        Class.forName("io.dunlin.cli.Main").getMethod("main", String[].class).invoke(null, (Object) arguments);
    }

    private static boolean recentEnough(String version) {
        try {
            return Integer.parseInt(version) >= MIN_JAVA_VERSION;
        } catch (NumberFormatException e) {
            return false; // Java 8 and earlier report versions such as "1.8".
        }
    }
}
