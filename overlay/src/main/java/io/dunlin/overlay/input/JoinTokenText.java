package io.dunlin.overlay.input;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.text.Utf8Text;
import io.dunlin.node.syntax.files.SecretAccess;
import io.dunlin.node.syntax.files.SecretFileReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Reads a join token from a file or pipe, so that it does not appear in the process list. Encodings and comments are
 * handled as in key files. The token may be surrounded by other text: quotes, a variable assignment, or the complete
 * output of {@code swarm join-token}.
 */
public final class JoinTokenText {
    private static final int MAX_BYTES = 4096;
    private static final Path STANDARD_INPUT = Path.of("-");

    /**
     * Matches a join token. The pattern is deliberately loose, so that a corrupt token is captured whole and then
     * rejected, rather than silently truncated.
     */
    private static final Pattern TOKEN = Pattern.compile("SWMTKN-[0-9A-Za-z-]*");

    private JoinTokenText() {}

    /**
     * Extracts the token from a file without validating its format. Error messages never include the file's contents.
     *
     * @param file the file to read, or {@code -} for standard input
     * @throws BadInput if the file cannot be read or does not contain exactly one token
     */
    public static String read(Path file) {
        String source = file.equals(STANDARD_INPUT) ? "standard input" : "token file " + file;
        byte[] bytes = bytes(file);
        if (bytes.length > MAX_BYTES) {
            throw new BadInput(source + " is larger than " + MAX_BYTES + " bytes: it should contain one join token");
        }
        List<String> tokens = BadInput.validated(() -> Utf8Text.decode(bytes, line -> source + ", line " + line + ": "))
                .toString()
                .lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> TOKEN.matcher(line).results().map(MatchResult::group))
                .distinct()
                .toList();
        if (tokens.isEmpty()) {
            throw new BadInput(
                    "invalid join token: " + source
                            + " contains none. A token starts with SWMTKN-; run \"swarm join-token worker\" or \"token create\" on a manager to print one");
        }
        if (tokens.size() > 1) {
            throw new BadInput(source + " contains " + tokens.size() + " different join tokens: keep one");
        }
        return tokens.getFirst();
    }

    /**
     * Returns the token in a file, and warns if every user can read it.
     *
     * @throws BadInput if the file does not contain exactly one well-formed token
     */
    public static String readValid(Path file, Consumer<String> log) {
        String token = readValid(file);
        try {
            warning(file).ifPresent(line -> PrintableLog.of(JoinTokenText.class).warn(log, line));
        } catch (IOException e) {
            throw new BadInput("token file " + file + ": " + e.getMessage(), e);
        }
        return token;
    }

    /** Like {@link #readValid(Path, Consumer)}, without the warning. */
    public static String readValid(Path file) {
        String token = read(file);
        return BadInput.validated("token file " + file + ": ", () -> {
            SwarmArtifact.checkToken(token);
            return token;
        });
    }

    /** Returns a warning if every user can read the file, and can therefore join the swarm. */
    public static Optional<String> warning(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        return SecretAccess.of(file)
                .remedyIfPublic()
                .map(remedy ->
                        "token file " + file + " is readable by all users, who can join the swarm with it: " + remedy);
    }

    private static byte[] bytes(Path file) {
        try (InputStream in = file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "no such file" : SecretFileReader.whyUnreadable(e);
            throw new BadInput("cannot read the token from " + file + ": " + reason, e);
        }
    }
}
