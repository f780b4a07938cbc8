package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.SecretRequests.CreateSecret;
import io.dunlin.daemon.api.request.SecretRequests.ListSecrets;
import io.dunlin.daemon.api.request.SecretRequests.RemoveSecret;
import io.dunlin.daemon.text.SwarmText;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.SwarmSecret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code overlay-node secret}: manages secrets, such as passwords and keys, that a swarm distributes to its tasks. */
@Command(
        name = "secret",
        description = {
            "Manage swarm secrets.",
            "Run these commands on a manager. Managers store secrets encrypted, and tasks receive them as files in /run/secrets."
        },
        subcommands = {
            SecretCommand.Create.class,
            SecretCommand.Ls.class,
            SecretCommand.Inspect.class,
            SecretCommand.Rm.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node secret create db-password password.txt",
            "  overlay-node service create --name db --secret db-password postgres"
        })
final class SecretCommand extends CommandGroup {
    /**
     * Reads the content of a secret or a config.
     *
     * @param file a path, or {@code -} for standard input
     * @throws BadInput if the file is unreadable, empty or too long
     */
    static byte[] readContent(String file, String kind, int maxBytes) {
        boolean isPiped = file.equals("-");
        String source = isPiped ? "standard input" : file;
        byte[] content;
        try (InputStream in = isPiped ? System.in : Files.newInputStream(Path.of(file))) {
            content = in.readNBytes(maxBytes + 1);
        } catch (IOException e) {
            throw new BadInput("cannot read " + source + ": " + OneLine.reason(e), e);
        }
        if (content.length == 0 || content.length > maxBytes) {
            throw new BadInput(source + (content.length == 0 ? " is empty" : " is too long") + ": the " + kind
                    + " size must be 1 to " + maxBytes + " bytes");
        }
        return content;
    }

    @Command(
            name = "create",
            description = {
                "Create a secret from a file or standard input.",
                "Stores the content byte for byte and prints the secret's ID. A secret cannot be changed or read back."
            },
            footer = {
                "  overlay-node secret create site.key /etc/ssl/private/site.key",
                "  overlay-node secret create db-password - < password.txt"
            })
    static final class Create extends ClientCommand {
        @Parameters(
                index = "0",
                paramLabel = "SECRET",
                description = "The secret name: letters, digits, dots, underscores and hyphens.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "FILE",
                description = "The file that contains the secret (up to 500 KiB), or - for standard input.")
        private String file = "";

        private byte[] content = {};

        @Override
        void validate() {
            content = readContent(file, "secret", SwarmSecret.MAX_BYTES);
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            SecretsReply created =
                    node.sendAndWait(new CreateSecret(name, Base64.getEncoder().encodeToString(content)));
            return new Output(created, List.of(created.secrets().getFirst().id()));
        }
    }

    @Command(
            name = "ls",
            aliases = "list",
            description = "List secrets.",
            footer = {"  overlay-node secret ls", "  overlay-node secret ls --quiet"})
    static final class Ls extends ListCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            SecretsReply all = node.sendAndWait(new ListSecrets(null));
            return output(all, all.secrets(), SecretsReply.Secret::id, SwarmText.secrets(all));
        }
    }

    abstract static class PerSecretCommand extends ClientCommand {
        @Parameters(paramLabel = "SECRET", arity = "1..*", description = "Secret names or IDs.")
        private List<String> secrets = new ArrayList<>();

        final SecretsReply sendEach(ControlClient node, Function<String, Request<SecretsReply>> request)
                throws IOException {
            var all = new ArrayList<SecretsReply.Secret>();
            for (String secret : secrets) {
                all.addAll(node.sendAndWait(request.apply(secret)).secrets());
            }
            return new SecretsReply(all);
        }
    }

    @Command(
            name = "inspect",
            description = {"Show details of one or more secrets.", "The content is never shown."},
            footer = {"  overlay-node secret inspect db-password --json"})
    static final class Inspect extends PerSecretCommand {
        @Mixin
        FormatOption format = new FormatOption();

        @Override
        Output execute(ControlClient node) throws IOException {
            SecretsReply found = sendEach(node, ListSecrets::new);
            return new Output(found, found.secrets(), SwarmText.secrets(found));
        }
    }

    @Command(
            name = "rm",
            aliases = "remove",
            description = {"Remove one or more secrets.", "A secret that a service uses cannot be removed."},
            footer = {"  overlay-node secret rm db-password"})
    static final class Rm extends PerSecretCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            // Resolves all names first, so that no secret is removed if one name is mistyped.
            var _ = sendEach(node, ListSecrets::new);
            SecretsReply removed = sendEach(node, RemoveSecret::new);
            return new Output(
                    removed,
                    removed.secrets().stream().map(SecretsReply.Secret::name).toList());
        }
    }
}
