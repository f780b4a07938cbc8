package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code overlay-node keys create}: writes the key file of a cluster without managers. */
@Command(
        name = "create",
        description = {
            "Create the key file of a cluster.",
            "Writes a random key to a file that only you can read, and needs no running node. Copy the file to every host. An existing key file"
                    + " is checked and kept. A swarm needs no key file."
        },
        footer = {"  overlay-node keys create cluster.key", "  scp -p cluster.key host2:"})
final class CreateKeyCommand extends ConsoleCommand implements Runnable {
    private static final int KEY_BYTES = 32;

    @Parameters(paramLabel = "FILE", description = "The file to create.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path file;

    @Override
    public void run() {
        try {
            create();
            out().println("created " + file + ": copy it to every host, and keep it secret");
        } catch (FileAlreadyExistsException _) {
            var _ = BadInput.validated(() -> KeyFileReader.read(file));
            out().println("kept " + file + ", which already has a key");
        } catch (NoSuchFileException e) {
            throw new BadInput("cannot create key file " + file + ": its directory does not exist", e);
        } catch (IOException e) {
            throw new BadInput("cannot create key file " + file + ": " + OneLine.reason(e), e);
        }
        out().flush();
    }

    private void create() throws IOException {
        var key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        PrivateFiles.create(file, (Base64.getEncoder().encodeToString(key) + "\n").getBytes(US_ASCII));
    }
}
