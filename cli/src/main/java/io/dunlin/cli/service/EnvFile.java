package io.dunlin.cli.service;

import io.dunlin.common.text.Utf8Text;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads the environment files of {@code --env-file}, in Docker's format.
 *
 * <p>Each line is {@code NAME=VALUE}, a comment that starts with {@code #}, or a bare {@code NAME}, which copies the
 * variable from the caller's environment if it is set there. A value extends to the end of the line, and quotes are
 * part of it. The file is UTF-8, with any kind of line ending. Error messages never quote a line, because
 * it may contain a password.
 */
public final class EnvFile {
    private static final int MAX_BYTES = 1 << 20;

    /** Matches leading white space, and the byte order marks that remain when files are concatenated. */
    private static final Pattern INDENT = Pattern.compile("^[\\h\\uFEFF]+");

    private static final Pattern NAME = Pattern.compile("[^\\h\\p{Cc}\\p{Cf}]+");

    /** A bare name must be an identifier, so that a line such as {@code NAME:VALUE} is not silently skipped. */
    private static final Pattern BARE_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]*");

    /** The end-of-file character that some DOS and Windows programs append. */
    private static final String END_OF_FILE = "\u001a";

    private EnvFile() {}

    /**
     * Returns the variables of a file as {@code NAME=VALUE} strings, in order.
     *
     * @param environment the caller's environment
     * @throws BadInput if the file cannot be read, or has an invalid line
     */
    public static List<String> read(Path file, Map<String, String> environment) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            String reason = e instanceof NoSuchFileException ? "no such file" : OneLine.reason(e);
            throw new BadInput("cannot read --env-file " + file + ": " + reason, e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new BadInput("--env-file " + file + " is too large: expected at most " + MAX_BYTES + " bytes");
        }
        return parse(bytes, file.toString(), environment);
    }

    /** Completes each bare {@code NAME} among the values of {@code --env} that is set in the caller's environment. */
    public static List<String> inherit(List<String> variables, Map<String, String> environment) {
        return variables.stream()
                .map(each -> environment.containsKey(each) ? each + "=" + environment.get(each) : each)
                .toList();
    }

    static List<String> parse(byte[] bytes, String file, Map<String, String> environment) {
        String text = BadInput.validated(() -> Utf8Text.decode(bytes, line -> file + ":" + line + ": "))
                .toString();
        List<String> lines = (text.endsWith(END_OF_FILE) ? text.substring(0, text.length() - 1) : text)
                .lines()
                .toList();
        var variables = new ArrayList<String>();
        for (int i = 0; i < lines.size(); i++) {
            String line = INDENT.matcher(lines.get(i)).replaceFirst("");
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            int equals = line.indexOf('=');
            String name = equals < 0 ? line.strip() : line.substring(0, equals);
            if (!(equals < 0 ? BARE_NAME : NAME).matcher(name).matches()) {
                throw new BadInput(file + ":" + (i + 1) + ": invalid variable: expected NAME=VALUE"
                        + (line.startsWith("export ") ? ", without \"export\"" : ", with no space before \"=\""));
            }
            if (equals >= 0) {
                variables.add(line);
            } else if (environment.containsKey(name)) {
                variables.add(name + "=" + environment.get(name));
            }
        }
        return variables;
    }
}
