package io.dunlin.vxlan.errors;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dunlin.testkit.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SocketErrorTest {
    @Test
    void eachErrorIsRecognizedByItsGermanMessageAndByNoOther(@TempDir Path locales) {
        assumeTrue(Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")), "needs the package libc-l10n");
        assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/de_DE")), "needs the package locales");
        Duration limit = Duration.ofMinutes(1);
        Program.run(
                        limit,
                        List.of(
                                "localedef",
                                "-i",
                                "de_DE",
                                "-f",
                                "ISO-8859-1",
                                locales.resolve("de_DE").toString()))
                .orFail();

        Program.run(
                        limit,
                        List.of(
                                "env",
                                "LOCPATH=" + locales,
                                "LC_ALL=de_DE",
                                "LANGUAGE=de",
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-cp",
                                System.getProperty("java.class.path")
                                        + File.pathSeparator
                                        + System.getProperty("jdk.module.path", ""),
                                German.class.getName()))
                .orFail();
    }

    /** Classifies the translations in glibc's catalog. */
    public static final class German {
        private German() {}

        public static void main(String[] arguments) {
            Map<String, String> messages = Map.of(
                    "EADDRINUSE", "Die Adresse wird bereits verwendet",
                    "EADDRNOTAVAIL", "Die angeforderte Adresse kann nicht zugewiesen werden",
                    "ECONNREFUSED", "Verbindungsaufbau abgelehnt",
                    "ECONNRESET", "Die Verbindung wurde vom Kommunikationspartner zurückgesetzt",
                    "EMSGSIZE", "Die Nachricht ist zu lang",
                    "ENETUNREACH", "Das Netzwerk ist nicht erreichbar",
                    "EPIPE", "Datenübergabe unterbrochen (broken pipe)",
                    "ETIMEDOUT", "Die Wartezeit für die Verbindung ist abgelaufen",
                    "EACCES", "Keine Berechtigung");
            for (SocketError error : SocketError.values()) {
                messages.forEach((name, message) -> {
                    var failure = new IOException(message);
                    if (error.isCauseOf(failure) != name.equals(error.name())) {
                        throw new AssertionError(error + " is wrong about " + name, failure);
                    }
                });
            }
        }
    }
}
