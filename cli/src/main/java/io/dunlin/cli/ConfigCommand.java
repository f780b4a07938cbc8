package io.dunlin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ConfigsReply;
import io.dunlin.daemon.api.request.ConfigRequests.CreateConfig;
import io.dunlin.daemon.api.request.ConfigRequests.ListConfigs;
import io.dunlin.daemon.api.request.ConfigRequests.RemoveConfig;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.text.Table;
import io.dunlin.swarm.StoredConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node config}: manages the configuration files that a swarm distributes to its tasks. */
@Command(
        name = "config",
        description = {
            "Manage swarm configs.",
            "Run these commands on a manager. A config is a file that tasks receive. Unlike a secret, it can be read back."
        },
        subcommands = {
            ConfigCommand.Create.class,
            ConfigCommand.Ls.class,
            ConfigCommand.Inspect.class,
            ConfigCommand.Rm.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node config create site nginx.conf",
            "  overlay-node service create --name web --config source=site,target=/etc/nginx/nginx.conf nginx"
        })
final class ConfigCommand extends CommandGroup {
    @Command(
            name = "create",
            description = {
                "Create a config from a file or standard input.",
                "Stores the content byte for byte and prints the config's ID. A config cannot be changed."
            },
            footer = {
                "  overlay-node config create site nginx.conf",
                "  overlay-node config create --label team=shop site - < nginx.conf"
            })
    static final class Create extends ClientCommand {
        @Parameters(
                index = "0",
                paramLabel = "CONFIG",
                description = "The config name: letters, digits, dots, underscores and hyphens.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "FILE",
                description = "The file that contains the config (up to 1000 KiB), or - for standard input.")
        private String file = "";

        @Option(
                names = {"-l", "--label"},
                paramLabel = "KEY=VALUE",
                description = "Set a label on the config. Repeatable.")
        private List<String> labels = new ArrayList<>();

        @SuppressWarnings("NullAway.Init") // set during validation
        private CreateConfig request;

        @Override
        void validate() {
            byte[] content = SecretCommand.readContent(file, "config", StoredConfig.MAX_BYTES);
            request = new CreateConfig(
                    name, Base64.getEncoder().encodeToString(content), Labels.parse("--label", labels));
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            ConfigsReply created = node.sendAndWait(request);
            return new Output(created, List.of(created.configs().getFirst().id()));
        }
    }

    @Command(
            name = "ls",
            aliases = "list",
            description = "List configs.",
            footer = {"  overlay-node config ls", "  overlay-node config ls --quiet"})
    static final class Ls extends ListCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            ConfigsReply all = node.sendAndWait(new ListConfigs(null));
            var table = new Table("ID", "NAME", "CREATED");
            all.configs().forEach(config -> table.row(config.id(), config.name(), config.created()));
            return output(all, all.configs(), ConfigsReply.Config::id, table.lines(""));
        }
    }

    abstract static class PerConfigCommand extends ClientCommand {
        @Parameters(paramLabel = "CONFIG", arity = "1..*", description = "Config names or IDs.")
        private List<String> configs = new ArrayList<>();

        final ConfigsReply sendEach(ControlClient node, Function<String, Request<ConfigsReply>> request)
                throws IOException {
            var all = new ArrayList<ConfigsReply.Config>();
            for (String config : configs.stream().distinct().toList()) {
                all.addAll(node.sendAndWait(request.apply(config)).configs());
            }
            return new ConfigsReply(all);
        }
    }

    @Command(
            name = "inspect",
            description = {"Show details of one or more configs.", "JSON output has the exact content, in Base64."},
            footer = {
                "  overlay-node config inspect site",
                "  overlay-node config inspect site --format json | jq -r .data | base64 -d"
            })
    static final class Inspect extends PerConfigCommand {
        @Mixin
        FormatOption format = new FormatOption();

        @Override
        Output execute(ControlClient node) throws IOException {
            ConfigsReply found = sendEach(node, ListConfigs::new);
            var lines = new ArrayList<String>();
            for (ConfigsReply.Config config : found.configs()) {
                byte[] content = Base64.getDecoder().decode(Objects.requireNonNullElse(config.data(), ""));
                lines.add("config " + config.name() + " (" + config.id() + "), created " + config.created());
                config.labels().forEach((key, value) -> lines.add("  label: " + key + "=" + value));
                lines.add("  content: " + content.length + " bytes");
                new String(content, UTF_8).lines().forEach(line -> lines.add("    " + line.replace("\t", "    ")));
            }
            return new Output(found, found.configs(), lines);
        }
    }

    @Command(
            name = "rm",
            aliases = "remove",
            description = {"Remove one or more configs.", "A config that a service uses cannot be removed."},
            footer = {"  overlay-node config rm site"})
    static final class Rm extends PerConfigCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            // Resolves all names first, so that no config is removed if one name is mistyped.
            var _ = sendEach(node, ListConfigs::new);
            ConfigsReply removed = sendEach(node, RemoveConfig::new);
            return new Output(
                    removed,
                    removed.configs().stream().map(ConfigsReply.Config::name).toList());
        }
    }
}
