package io.dunlin.cli;

import io.dunlin.daemon.config.NodePlan;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** The flags of {@code run} that {@link NodeSettings} declares. Each overrides its key in the configuration file. */
final class SettingFlags {
    private final Map<Setting<?>, OptionSpec> flags = new LinkedHashMap<>();

    @Spec
    void declare(CommandSpec mixin) {
        for (Setting<?> setting : NodeSettings.all()) {
            if (!setting.flag().isEmpty()) {
                String help = "Set " + Character.toLowerCase(setting.help().charAt(0))
                        + setting.help().substring(1) + " Default: " + setting.defaultText() + ".";
                OptionSpec flag = OptionSpec.builder(setting.flag())
                        .type(String.class)
                        .paramLabel(setting.type().label())
                        .description(help.replace("`", ""))
                        .build();
                flags.put(setting, flag);
                mixin.addOption(flag);
            }
        }
    }

    /**
     * Returns the settings that the command line has.
     *
     * @throws BadInput if a value is invalid
     */
    Settings given() {
        Settings given = Settings.NONE;
        for (var flag : flags.entrySet()) {
            if (flag.getValue().getValue() instanceof String text) {
                Setting<?> setting = flag.getKey();
                given = given.with(BadInput.validated(setting.flag() + ": ", () -> Settings.NONE.parse(setting, text)));
            }
        }
        return given;
    }

    /** Returns the address of the TLS port, from its flag or else from the configuration file. */
    Optional<HostPort> tlsListen(Optional<NodePlan> plan) {
        return Optional.ofNullable(given().getOrNull(NodeSettings.TLS_LISTEN))
                .or(() -> plan.flatMap(each -> each.options().links().tlsListen()));
    }

    /**
     * Checks that the TLS port can be bound, so that a daemon that waits for a swarm fails at once rather than in
     * {@code swarm init}. A specific address is not checked, because the host may not have it yet.
     *
     * @throws BadInput if the port is in use or requires a privilege
     */
    void checkTlsPort() {
        HostPort address = given().getOrNull(NodeSettings.TLS_LISTEN);
        InetAddress host = address == null ? null : address.address().getAddress();
        if (address == null || host == null || !host.isAnyLocalAddress()) {
            return;
        }
        try {
            new ServerSocket(address.port(), 1, host).close();
        } catch (IOException e) {
            throw new BadInput(
                    "--tls-listen: cannot listen on " + address + ": " + OneLine.reason(e)
                            + ": choose a free port; one below 1024 requires root or CAP_NET_BIND_SERVICE",
                    e);
        }
    }
}
