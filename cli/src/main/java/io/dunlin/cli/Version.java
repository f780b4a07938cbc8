package io.dunlin.cli;

import picocli.CommandLine.IVersionProvider;

/** Provides the program's version from the jar's manifest. */
final class Version implements IVersionProvider {
    static String text() {
        String version = Version.class.getPackage().getImplementationVersion();
        return version == null ? "unpackaged" : version;
    }

    @Override
    public String[] getVersion() {
        return new String[] {"overlay-node " + text()};
    }
}
