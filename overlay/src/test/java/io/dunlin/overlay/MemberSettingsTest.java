package io.dunlin.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.NetworkSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.RuleMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class MemberSettingsTest {
    @Test
    void everySettingThatTheAgentOffersReachesTheRunningNode() throws Exception {
        List<Setting<?>> offered = NodeSettings.all().stream()
                .filter(each -> !each.option().isEmpty() && each != NodeSettings.ADVERTISE_HOST)
                .toList();
        Settings given =
                Settings.NONE.with(NodeSettings.PORTS, PortPolicy.FREE).parse(NodeSettings.ADVERTISE_HOST, "127.0.0.1");
        for (Setting<?> setting : offered) {
            given = given.parse(setting, setting.example());
        }

        try (Member member = member(given)) {
            OverlayNode node = member.start().node();
            Settings running = node.config().settings().with(node.options().settings());

            for (Setting<?> setting : offered) {
                assertThat(running.has(setting))
                        .as("%s has been given", setting)
                        .isTrue();
                assertThat((Object) running.get(setting)).isEqualTo(given.get(setting));
            }
            assertThat(running.get(NodeSettings.ADVERTISE)).hasToString("127.0.0.1");
            assertThat(running.get(NodeSettings.GOSSIP).advertise()).isEqualTo(new HostPort("127.0.0.1", 0));
        }
    }

    private static Member member(Settings node) {
        var settings = new JoinSettings(
                "web",
                List.of(),
                Optional.of(new HostPort("127.0.0.1", 0)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new NetworkSettings(Optional.empty(), List.of(), NetworkSpec.Encryption.DEFAULT, false),
                node,
                UnaryOperator.identity(),
                Optional.empty(),
                false,
                new BuilderWording(),
                _ -> {});
        return new Member(
                settings,
                new EndpointSettings(EndpointSpec.named("web"), Map.of(), AccessPolicy.OPEN, RuleMode.SHARED, false),
                Progress.limited(Optional.empty(), settings.wording(), System::nanoTime, _ -> {}, _ -> {}));
    }
}
