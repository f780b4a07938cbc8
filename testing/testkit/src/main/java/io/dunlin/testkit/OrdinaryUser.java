package io.dunlin.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs programs as the user "nobody", to test features that must work without privileges. Switching the user requires
 * root.
 */
public final class OrdinaryUser {
    /** The user ID and group ID of "nobody". */
    public static final int ID = 65534;

    private OrdinaryUser() {}

    /** Returns the command prefix that runs a program as the user "nobody", using setpriv from util-linux. */
    public static List<String> prefix() {
        return List.of("setpriv", "--reuid=" + ID, "--regid=" + ID, "--clear-groups", "--no-new-privs");
    }

    /**
     * Copies this JVM's class path to a location that the user "nobody" can read, because the build directory may not
     * be accessible.
     *
     * @param directory the target directory, which is made world-readable
     * @return the class path of the copy
     */
    public static String copyClassPath(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        var copies = new ArrayList<String>();
        for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path copy = directory.resolve(copies.size() + "-" + Path.of(each).getFileName());
            Program.run(NamespaceLab.SHORT, List.of("cp", "-r", each, copy.toString()))
                    .orFail();
            copies.add(copy.toString());
        }
        return String.join(File.pathSeparator, copies);
    }
}
