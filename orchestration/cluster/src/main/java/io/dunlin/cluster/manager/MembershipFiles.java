package io.dunlin.cluster.manager;

import io.dunlin.common.host.OwnFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Knows the files in {@code node/} and {@code manager/} by name, so that a membership never deletes a user's. */
final class MembershipFiles {
    private static final Pattern OF_WORKER =
            withReplacements("credentials\\.pem|entry-points|level|managers|members|news|seat");
    private static final Pattern OF_MANAGER =
            withReplacements("credentials\\.pem|root\\.pem|log|snapshot|vote|watermark");

    private MembershipFiles() {}

    /** Adds the file that tests the disk, and those that a crash leaves behind while a file is replaced. */
    private static Pattern withReplacements(String names) {
        return Pattern.compile("(" + names + "|probe)(\\.new)?");
    }

    static OwnFiles ofManager(Path directory) {
        return new OwnFiles(directory, OF_MANAGER.asMatchPredicate());
    }

    private static List<OwnFiles> all(Path state) {
        return List.of(
                ofManager(state.resolve(Membership.MANAGER)),
                new OwnFiles(state.resolve(Membership.WORKER), OF_WORKER.asMatchPredicate()));
    }

    /** Deletes the membership in a state directory. The worker's files go last, because they say that there is one. */
    static void delete(Path state) throws IOException {
        for (OwnFiles files : all(state)) {
            files.delete();
        }
    }

    /** Returns why a new membership must not use a state directory: it could overwrite a user's files. */
    static Optional<String> obstacle(Path state) throws IOException {
        for (OwnFiles files : all(state)) {
            for (Path other : files.others()) {
                if (!other.endsWith("lost+found")) {
                    return Optional.of(other + " is not a file of this node, which needs " + files.directory()
                            + " for itself: move the file away, or choose another state directory");
                }
            }
        }
        return Optional.empty();
    }
}
