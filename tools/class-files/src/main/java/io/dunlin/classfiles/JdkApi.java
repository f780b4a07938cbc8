package io.dunlin.classfiles;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The API of one Java release, including its preview API. It is read from {@code lib/ct.sym} of the JDK that compiles
 * the project, as {@code javac --release} does, so no older JDK is needed. Thread-safe.
 */
final class JdkApi {
    private static final String SUFFIX = ".sig";

    /** Maven builds all modules in one JVM, so they share what was read. */
    private static final Map<Integer, JdkApi> RELEASES = new ConcurrentHashMap<>();

    private final ZipFile symbols;
    private final Map<String, ZipEntry> entries = new HashMap<>();
    private final Map<String, TypeInfo> types = new ConcurrentHashMap<>();

    private JdkApi(int release) {
        Path file = Path.of(System.getProperty("java.home"), "lib", "ct.sym");
        try {
            symbols = new ZipFile(file.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
        // An entry is named RELEASES/MODULE/CLASS.sig, with one digit in base 36 for each release.
        char digit = Character.toUpperCase(Character.forDigit(release, Character.MAX_RADIX));
        symbols.stream().forEach(entry -> {
            String[] parts = entry.getName().split("/", 3);
            if (parts.length == 3 && parts[0].indexOf(digit) >= 0 && parts[2].endsWith(SUFFIX)) {
                entries.put(parts[2].substring(0, parts[2].length() - SUFFIX.length()), entry);
            }
        });
        if (entries.isEmpty()) {
            throw new IllegalArgumentException(symbols.getName() + " does not describe Java " + release);
        }
    }

    static JdkApi of(int release) {
        return RELEASES.computeIfAbsent(release, JdkApi::new);
    }

    boolean has(String type) {
        return entries.containsKey(type);
    }

    Optional<TypeInfo> find(String type) {
        return has(type) ? Optional.of(types.computeIfAbsent(type, this::read)) : Optional.empty();
    }

    private TypeInfo read(String type) {
        try (InputStream in = symbols.getInputStream(entries.get(type))) {
            return TypeInfo.read(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + type + " in " + symbols.getName(), e);
        }
    }
}
