package io.dunlin.cli;

import io.dunlin.cli.output.SwarmText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.SecretRequests.CreateSecret;
import io.dunlin.daemon.api.request.SecretRequests.ListSecrets;
import io.dunlin.daemon.api.request.SecretRequests.RemoveSecret;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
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

/** {@code overlay-node secret}: passwords and keys for the tasks of a swarm. */
@Command(
        name = "secret",
        description =
                "Makes, shows and removes the secrets of a swarm, on a manager. Managers keep them encrypted, and tasks get them as files in /run/secrets.",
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
    @Command(
            name = "create",
            description =
                    "Makes a secret of a file, byte for byte, and prints its id. It cannot be changed or read back.",
            footer = {
                "  overlay-node secret create site.key /etc/ssl/private/site.key",
                "  overlay-node secret create db-password - < password.txt"
            })
    static final class Create extends Question {
        @Parameters(
                index = "0",
                paramLabel = "SECRET",
                description = "Its name: letters, digits, dots, underscores and hyphens.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "FILE", description = "Its content, up to 32 KiB; -: standard input.")
        private String file = "";

        private byte[] content = {};

        @Override
        void check() {
            boolean isPiped = file.equals("-");
            String source = isPiped ? "standard input" : file;
            try (InputStream in = isPiped ? System.in : Files.newInputStream(Path.of(file))) {
                content = in.readNBytes(SwarmSecret.MOST_BYTES + 1);
            } catch (IOException e) {
                throw new BadInput("cannot read " + source + ": " + OneLine.reason(e), e);
            }
            if (content.length == 0 || content.length > SwarmSecret.MOST_BYTES) {
                throw new BadInput(source + (content.length == 0 ? " is empty" : " is too long")
                        + ": a secret has 1 to " + SwarmSecret.MOST_BYTES + " bytes");
            }
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            SecretsReply made =
                    node.sendAndWait(new CreateSecret(name, Base64.getEncoder().encodeToString(content)));
            return new Answer(made, List.of(made.secrets().getFirst().id()));
        }
    }

    @Command(
            name = "ls",
            description = "Shows the swarm's secrets, one a line.",
            footer = {"  overlay-node secret ls", "  overlay-node secret ls --quiet"})
    static final class Ls extends ListQuestion {
        @Override
        Answer ask(ControlClient node) throws IOException {
            SecretsReply all = node.sendAndWait(new ListSecrets(null));
            return answer(all, all.secrets(), SecretsReply.Secret::id, SwarmText.secrets(all));
        }
    }

    /** A command about one or several secrets. */
    abstract static class OfSecrets extends Question {
        @Parameters(paramLabel = "SECRET", arity = "1..*", description = "Names or ids of secrets.")
        private List<String> secrets = new ArrayList<>();

        final SecretsReply askEach(ControlClient node, Function<String, Request<SecretsReply>> request)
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
            description = "Shows secrets, without their content.",
            footer = {"  overlay-node secret inspect db-password --json"})
    static final class Inspect extends OfSecrets {
        @Mixin
        private FormatOption format = new FormatOption();

        @Override
        FormatOption format() {
            return format;
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            SecretsReply found = askEach(node, ListSecrets::new);
            return new Answer(found, found.secrets(), SwarmText.secrets(found));
        }
    }

    @Command(
            name = "rm",
            description = "Removes secrets that no service uses.",
            footer = {"  overlay-node secret rm db-password"})
    static final class Rm extends OfSecrets {
        @Override
        Answer ask(ControlClient node) throws IOException {
            var _ = askEach(node, ListSecrets::new); // a mistyped name removes none of the others
            SecretsReply removed = askEach(node, RemoveSecret::new);
            return new Answer(
                    removed,
                    removed.secrets().stream().map(SecretsReply.Secret::name).toList());
        }
    }
}
