package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.TokensReply;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.TokenRequests.CreateToken;
import io.dunlin.daemon.api.request.TokenRequests.ListTokens;
import io.dunlin.daemon.api.request.TokenRequests.RemoveToken;
import io.dunlin.daemon.text.SwarmText;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node token}: manages the scoped tokens with which laptops, CI runners and agents join a swarm. */
@Command(
        name = "token",
        description = {
            "Manage scoped tokens for laptops, CI runners and agents.",
            "Run these commands on a manager. A scoped token expires, admits only nodes that run no tasks, and lists the networks, services, names and labels"
                    + " that they may use. For hosts that run tasks, use \"swarm join-token\"."
        },
        subcommands = {
            TokenCommand.Create.class,
            TokenCommand.Ls.class,
            TokenCommand.Inspect.class,
            TokenCommand.Rm.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node token create --network backend --ttl 8h laptop > laptop.token",
            "  overlay-node forward --join manager1 --token-file laptop.token 5432 db:5432",
            "  overlay-node token rm laptop"
        })
final class TokenCommand extends CommandGroup {
    @Command(
            name = "create",
            description = {
                "Create a scoped token.",
                "Prints the token, which cannot be shown again: the managers store only its hash."
            },
            footer = {
                "  overlay-node token create --network backend --label team=ci --ttl 2h ci > ci.token",
                "  overlay-node token create --network backend --service billing --name 'billing-*' --ttl 2160h billing"
            })
    static final class Create extends ClientCommand {
        @Parameters(
                paramLabel = "NAME",
                description = "The token's name: letters, digits, dots, underscores and hyphens.")
        private String name = "";

        @Option(
                names = "--network",
                paramLabel = "NETWORK",
                required = true,
                description = "Allow endpoints in this attachable network. Repeatable.")
        private List<String> networks = new ArrayList<>();

        @Option(
                names = "--service",
                paramLabel = "SERVICE",
                description =
                        "Allow endpoints to be backends of this service. Calling a service does not need it. Repeatable.")
        private List<String> services = new ArrayList<>();

        @Option(
                names = "--name",
                paramLabel = "PATTERN",
                description =
                        "Allow only endpoints of this name, and reserve it for this token. A final * stands for any ending. Repeatable.")
        private List<String> endpointNames = new ArrayList<>();

        @Option(
                names = {"-l", "--label"},
                paramLabel = "KEY=VALUE",
                description = "Allow endpoints to have this label. Repeatable, with different keys.")
        private List<String> labels = new ArrayList<>();

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description =
                        "Set the time until the token expires and its nodes are removed, up to 8784h (366 days). Default: 24h.")
        private @Nullable String ttl;

        private Map<String, String> parsedLabels = Map.of();
        private @Nullable Integer seconds;

        @Override
        void validate() {
            parsedLabels = Labels.parse("--label", labels);
            if (parsedLabels.size() < labels.stream().distinct().count()) {
                throw new BadInput("--label repeats a key: a token allows one value for each key");
            }
            seconds = ttl == null ? null : SwarmTrustCommands.seconds("--ttl", ttl);
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            TokensReply created =
                    node.sendAndWait(new CreateToken(name, networks, services, parsedLabels, endpointNames, seconds));
            return new Output(
                    created,
                    List.of(Objects.requireNonNull(created.tokens().getFirst().token())));
        }

        @Override
        int exitCode() {
            if (out().checkError()) {
                printNotice("cannot write the token to standard output: run \"overlay-node token rm " + name
                        + "\", and create it again");
                return ExitCode.SOFTWARE;
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "ls",
            aliases = "list",
            description = "List scoped tokens.",
            footer = {"  overlay-node token ls", "  overlay-node token ls --quiet"})
    static final class Ls extends ListCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            TokensReply all = node.sendAndWait(new ListTokens(null));
            return output(all, all.tokens(), TokensReply.Token::id, SwarmText.tokens(all));
        }
    }

    abstract static class PerTokenCommand extends ClientCommand {
        @Parameters(paramLabel = "NAME", arity = "1..*", description = "Token names or IDs.")
        private List<String> names = new ArrayList<>();

        final TokensReply sendEach(ControlClient node, Function<String, Request<TokensReply>> request)
                throws IOException {
            var all = new ArrayList<TokensReply.Token>();
            for (String name : names) {
                all.addAll(node.sendAndWait(request.apply(name)).tokens());
            }
            return new TokensReply(all);
        }
    }

    @Command(
            name = "inspect",
            description = {"Show the scope and the nodes of one or more tokens.", "The token itself is never shown."},
            footer = {"  overlay-node token inspect ci --json"})
    static final class Inspect extends PerTokenCommand {
        @Mixin
        FormatOption format = new FormatOption();

        @Override
        Output execute(ControlClient node) throws IOException {
            TokensReply found = sendEach(node, ListTokens::new);
            return new Output(
                    found,
                    found.tokens(),
                    found.tokens().stream()
                            .flatMap(token -> SwarmText.token(token).stream())
                            .toList());
        }
    }

    @Command(
            name = "rm",
            aliases = "remove",
            description = {
                "Revoke one or more tokens.",
                "The nodes that have joined with them are removed, and the keys that they know are rotated."
            },
            footer = {"  overlay-node token rm ci"})
    static final class Rm extends PerTokenCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            // Resolves all names first, so that no token is revoked if one name is mistyped.
            var _ = sendEach(node, ListTokens::new);
            TokensReply removed = sendEach(node, RemoveToken::new);
            return new Output(
                    removed,
                    removed.tokens().stream().map(TokensReply.Token::name).toList());
        }
    }
}
