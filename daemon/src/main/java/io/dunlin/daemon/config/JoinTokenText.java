package io.dunlin.daemon.config;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Reads join tokens from files and pipes, so that they appear in no list of processes. Encodings and comments are those of key files. The token may
 * stand among other text: in quotes, after a variable's name, or in the whole output of {@code swarm join-token}.
 */
public final class JoinTokenText {
    private static final int MAX_BYTES = 4096;
    private static final Path STANDARD_INPUT = Path.of("-");

    /** Wider than a valid token, so that a damaged one is refused as a whole and not cut to fit. */
    private static final Pattern TOKEN = Pattern.compile("SWMTKN-[0-9A-Za-z-]*");

    private JoinTokenText() {}

    /**
     * Finds the token in a file, without checking its form. No message repeats anything of the file.
     *
     * @param file {@code -} for standard input
     * @throws BadInput if the file cannot be read, or does not have exactly one token
     */
    public static String read(Path file) {
        String source = file.equals(STANDARD_INPUT) ? "standard input" : "token file " + file;
        byte[] bytes = bytes(file);
        if (bytes.length > MAX_BYTES) {
            throw new BadInput(source + " has more than " + MAX_BYTES + " bytes: it should hold one join token");
        }
        List<String> tokens = PlainText.decode(bytes, line -> source + ", line " + line + ": ")
                .toString()
                .lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> TOKEN.matcher(line).results().map(MatchResult::group))
                .distinct()
                .toList();
        if (tokens.isEmpty()) {
            throw new BadInput("invalid join token: " + source
                    + " has none. One begins with SWMTKN-1-, and \"swarm join-token worker\" prints it on a manager");
        }
        if (tokens.size() > 1) {
            throw new BadInput(source + " has " + tokens.size() + " different join tokens: keep one");
        }
        return tokens.getFirst();
    }

    private static byte[] bytes(Path file) {
        try (InputStream in = file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "no such file" : OneLine.reason(e);
            throw new BadInput("cannot read the token from " + file + ": " + reason, e);
        }
    }
}
