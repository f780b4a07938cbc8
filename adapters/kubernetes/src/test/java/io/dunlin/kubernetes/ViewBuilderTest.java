package io.dunlin.kubernetes;

import static io.dunlin.kubernetes.mock.Json.DRAINING;
import static io.dunlin.kubernetes.mock.Json.HTTP;
import static io.dunlin.kubernetes.mock.Json.NOT_READY;
import static io.dunlin.kubernetes.mock.Json.object;
import static io.dunlin.kubernetes.mock.Json.pod;
import static io.dunlin.kubernetes.mock.Json.service;
import static io.dunlin.kubernetes.mock.Json.slice;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.mock.Json;
import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.ListPage;
import io.dunlin.kubernetes.objects.Resource;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ViewBuilderTest {
    private static final String WEB = "10.96.0.1";
    private static final String LOCAL = "'internalTrafficPolicy':'Local'";
    private static final String TERMINATING = "'conditions':{'ready':true,'terminating':true}";

    private final List<String> services = new ArrayList<>(List.of(service("web", WEB)));
    private final List<String> slices = new ArrayList<>();
    private final ViewBuilder builder = new ViewBuilder("uid-self");

    static InetAddress ip(String text) {
        return IpAddress.parse(text).toInetAddress();
    }

    static InetSocketAddress at(String address, int port) {
        return new InetSocketAddress(ip(address), port);
    }

    static List<ApiObject> parse(Resource.Kind kind, List<String> items) {
        var objects = new ArrayList<ApiObject>();
        try {
            byte[] list = Json.list("1", items.toArray(String[]::new)).getBytes(UTF_8);
            ListPage.read(new ByteArrayInputStream(list), kind, objects::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return objects;
    }

    private Map<Resource, List<ApiObject>> objects() {
        return Map.of(
                Resource.services("shop"), parse(Resource.Kind.SERVICES, services),
                Resource.slices("shop"), parse(Resource.Kind.SLICES, slices));
    }

    private ViewBuilder.Result build() {
        return builder.build(objects());
    }

    private ClusterView view() {
        return build().view();
    }

    private ServicePort web() {
        return view().service(at(WEB, 80)).orElseThrow();
    }

    private void listed(String service, String... endpoints) {
        slices.add(slice("slice-" + slices.size(), service, service.equals("web") ? HTTP : "", endpoints));
    }

    private void selfIsOn(String node, String zone) {
        listed(Members.PERMISSIVE, pod("self", "10.1.0.99", "'nodeName':'" + node + "','zone':'" + zone + "'"));
    }

    /** Returns the last byte of each backend's address. */
    private List<Integer> chosen() {
        return web().backends().stream()
                .map(backend -> (int) backend.address().getAddress().getAddress()[3])
                .toList();
    }

    private static String hints(String node, String zone) {
        return "'hints':{'forNodes':[" + (node.isEmpty() ? "" : "{'name':'" + node + "'}") + "],'forZones':["
                + (zone.isEmpty() ? "" : "{'name':'" + zone + "'}") + "]}";
    }

    @Test
    void aBackendHasTheTargetPortAndIsAMemberOnlyByItsUid() {
        listed(Members.STRICT, pod("a", "10.1.0.1"), pod("earlier", "10.1.0.2"), pod("c", "10.1.0.3"));
        listed("web", pod("a", "10.1.0.1"), pod("b", "10.1.0.2"), pod("c", "10.1.0.3", NOT_READY));

        var a = new Pod("uid-a", "shop", "a", ip("10.1.0.1"), true);
        var c = new Pod("uid-c", "shop", "c", ip("10.1.0.3"), true);
        assertThat(web())
                .isEqualTo(new ServicePort(
                        "web.shop",
                        List.of(new Backend(at("10.1.0.1", 8080), a), new Backend(at("10.1.0.2", 8080), null)),
                        List.of(a, c),
                        Duration.ZERO));
        assertThat(view().service(at(WEB, 8080))).isEmpty();
    }

    @Test
    void portsAreMatchedByNameAndProtocolInEachSlice() {
        services.set(
                0,
                object(
                        "'metadata':{'name':'web'}",
                        "'spec':{'clusterIPs':['10.96.0.1'],'ports':[{'name':'http','port':80},"
                                + "{'name':'admin','port':81},{'name':'dns','port':53,'protocol':'UDP'}]}"));
        slices.add(slice("old", "web", HTTP + ",{'name':'admin','port':1,'protocol':'UDP'}", pod("a", "10.1.0.1")));
        slices.add(slice("new", "web", "{'name':'admin'},{'name':'http','port':9090}", pod("b", "10.1.0.2")));

        assertThat(web().backends())
                .extracting(Backend::address)
                .containsExactly(at("10.1.0.1", 8080), at("10.1.0.2", 9090));
        assertThat(view().service(at(WEB, 81)).orElseThrow().backends()).isEmpty();
        assertThat(view().service(at(WEB, 53))).isEmpty();
    }

    @Test
    void anEndpointInTwoSlicesCountsOnceWithItsBetterCondition() {
        listed(Members.PERMISSIVE, pod("a", "10.1.0.1"), pod("new", "10.1.0.2"));
        listed("web", pod("a", "10.1.0.1"), pod("old", "10.1.0.2", DRAINING));
        listed("web", pod("a", "10.1.0.1", NOT_READY), pod("new", "10.1.0.2"));

        assertThat(chosen()).containsExactly(1, 2);
        assertThat(web().members()).extracting(Pod::name).containsExactly("a", "new");
        assertThat(web().backends()).extracting(Backend::member).isEqualTo(web().members());
    }

    @Test
    void drainingEndpointsServeOnlyWhileNoneIsReady() {
        String stopped = "'conditions':{'ready':false,'serving':false,'terminating':true}";
        listed("web", pod("a", "10.1.0.1", DRAINING), pod("b", "10.1.0.2", stopped), pod("c", "10.1.0.3", NOT_READY));
        assertThat(chosen()).containsExactly(1);

        listed("web", pod("d", "10.1.0.4"));
        assertThat(chosen()).containsExactly(4);
    }

    @Test
    void theLocalPolicyStaysOnTheNodeAndIgnoresHints() {
        services.set(0, service("web", WEB, LOCAL));
        listed("web", pod("a", "10.1.0.1", "'nodeName':'n2'"));
        assertThat(view().service(at(WEB, 80))).as("without this pod's node").isEmpty();

        selfIsOn("n1", "z1");
        assertThat(chosen()).isEmpty();
        listed("web", pod("b", "10.1.0.2", "'nodeName':'n1'", DRAINING));
        assertThat(chosen()).containsExactly(2);
        listed(
                "web",
                pod("c", "10.1.0.3", "'nodeName':'n1'", hints("", "z1")),
                pod("d", "10.1.0.4", "'nodeName':'n1'", hints("", "z2")));
        assertThat(chosen()).containsExactly(3, 4);
    }

    @Test
    void zoneHintsCountOnlyIfEachReadyEndpointHasOne() {
        listed(
                "web",
                pod("a", "10.1.0.1", hints("", "z1")),
                pod("b", "10.1.0.2", hints("", "z2")),
                pod("c", "10.1.0.3", NOT_READY));
        assertThat(view().service(at(WEB, 80))).as("without this pod's zone").isEmpty();

        selfIsOn("n1", "z1");
        assertThat(chosen()).containsExactly(1);
        listed("web", pod("d", "10.1.0.4"));
        assertThat(chosen()).containsExactly(1, 2, 4);
    }

    @Test
    void nodeHintsPrecedeZoneHintsAndEachNeedsAMatch() {
        listed(
                "web",
                pod("a", "10.1.0.1", hints("n1", "z1")),
                pod("b", "10.1.0.2", hints("n2", "z1")),
                pod("c", "10.1.0.3", hints("n3", "z2")));

        assertThat(chosenFrom("n1", "z1")).containsExactly(1);
        assertThat(chosenFrom("n9", "z1")).containsExactly(1, 2);
        assertThat(chosenFrom("n9", "z9")).containsExactly(1, 2, 3);
        assertThat(chosenFrom("n9", "")).containsExactly(1, 2, 3);
    }

    private List<Integer> chosenFrom(String node, String zone) {
        selfIsOn(node, zone);
        List<Integer> chosen = chosen();
        slices.removeLast();
        return chosen;
    }

    @Test
    void affinityHasItsTimeoutOrTheDefault() {
        services.set(0, service("web", WEB, "'sessionAffinity':'ClientIP'"));
        assertThat(web().affinity()).isEqualTo(Duration.ofHours(3));

        String config = "'sessionAffinityConfig':{'clientIP':{'timeoutSeconds':60}}";
        services.set(0, service("web", WEB, "'sessionAffinity':'ClientIP'", config));
        assertThat(web().affinity()).isEqualTo(Duration.ofMinutes(1));
    }

    @Test
    void aServiceOfAnotherProxyHasOnlyAName() {
        services.set(
                0,
                object(
                        "'metadata':{'name':'web','labels':{'service.kubernetes.io/service-proxy-name':'other'}}",
                        "'spec':{'clusterIPs':['10.96.0.1'],'ports':[{'port':80}]}"));

        assertThat(view().service(at(WEB, 80))).isEmpty();
        assertThat(view().nameOf(ip(WEB))).contains("service web.shop");
    }

    @Test
    void eachClusterIpHasTheSlicesOfItsFamily() {
        services.set(0, service("web", WEB + "','fd00::1"));
        listed(Members.PERMISSIVE, pod("a", "10.1.0.1"));
        listed(Members.PERMISSIVE, pod("a", "fd01::1"));
        listed("web", pod("a", "10.1.0.1"));
        listed("web", pod("a", "fd01::1"));

        assertThat(web().backends())
                .containsExactly(new Backend(
                        at("10.1.0.1", 8080), view().member(ip("10.1.0.1")).orElseThrow()));
        assertThat(view().service(at("fd00::1", 80)).orElseThrow().backends())
                .containsExactly(new Backend(
                        at("fd01::1", 8080), view().member(ip("fd01::1")).orElseThrow()));
    }

    @Test
    void aReusedAddressBelongsToThePodThatIsNotTerminating() {
        listed(Members.STRICT, pod("old-1", "10.1.0.1", TERMINATING), pod("new-2", "10.1.0.2"));
        listed(Members.PERMISSIVE, pod("new-1", "10.1.0.1"), pod("old-2", "10.1.0.2", TERMINATING));

        assertThat(view().members()).extracting(Pod::name).containsExactly("new-1", "new-2");
        assertThat(view().nameOf(ip("10.1.0.1"))).contains("pod new-1.shop");
        assertThat(view().nameOf(ip("10.1.0.2"))).contains("pod new-2.shop");
    }

    @Test
    void aPodInBothModesIsStrict() {
        listed(Members.PERMISSIVE, pod("a", "10.1.0.1"));
        listed(Members.STRICT, pod("a", "10.1.0.1"));

        assertThat(view().members()).extracting(Pod::isStrict).containsExactly(true);
    }

    @Test
    void anEndpointThatIsNoPodIsNoMember() {
        String node = "{'addresses':['10.1.0.2'],'targetRef':{'kind':'Node','name':'n','uid':'u'}}";
        listed(Members.STRICT, "{'addresses':['10.1.0.1']}", node);
        listed("web", "{'addresses':['10.1.0.1','10.1.0.7']}", node, pod("outsider", "10.1.0.3"));

        assertThat(view().members()).isEmpty();
        assertThat(chosen()).containsExactly(1, 2, 3);
        assertThat(view().nameOf(ip("10.1.0.2"))).isEmpty();
        assertThat(view().nameOf(ip("10.1.0.3"))).contains("pod outsider.shop");
    }

    @Test
    void aServiceWithTooManyBackendsIsOmittedAlone() {
        services.addFirst(service("wide", "10.96.0.2"));
        String ports = IntStream.rangeClosed(1, ViewBuilder.MAX_BACKENDS / 100)
                .mapToObj(i -> "{'name':'p" + i + "','port':" + i + "}")
                .collect(joining(","));
        String[] pods = IntStream.range(0, 100)
                .mapToObj(i -> pod("p" + i, "10.1.1." + i))
                .toArray(String[]::new);
        slices.add(slice("wide", "wide", ports, pods));

        assertThat(build().omitted()).containsExactly("wide.shop");
        assertThat(view().service(at("10.96.0.2", 80))).isEmpty();
        assertThat(view().service(at(WEB, 80))).isPresent();
    }

    @Test
    void aServiceIsResolvedAgainOnlyIfAChangeConcernsIt() {
        listed("web", pod("a", "10.1.0.1"));
        ServicePort before = web();
        services.add(service("other", "10.96.0.2"));
        listed(Members.STRICT, pod("b", "10.1.0.2"));
        assertThat(web()).isSameAs(before);

        listed(Members.STRICT, pod("a", "10.1.0.1"));
        assertThat(web().members()).hasSize(1);
    }

    @Test
    void aSeriesOfChangesGivesTheSameViewsAsFreshBuilders() {
        var random = new Random(1);
        List<String> owners = List.of("web", "web", "db", Members.STRICT, Members.PERMISSIVE, Members.PERMISSIVE);
        services.add(service("db", "10.96.0.2", LOCAL));
        for (String owner : owners) {
            listed(owner);
        }
        for (int step = 0; step < 500; step++) {
            int index = random.nextInt(owners.size());
            String[] pods = IntStream.range(0, random.nextInt(3))
                    .mapToObj(_ -> pod(
                            List.of("self", "a", "b", "c").get(random.nextInt(4)),
                            "10.1.0." + random.nextInt(4),
                            "'nodeName':'n" + random.nextInt(2) + "'",
                            List.of("'conditions':{}", NOT_READY, DRAINING).get(random.nextInt(3))))
                    .toArray(String[]::new);
            slices.set(index, slice("slice-" + index, owners.get(index), HTTP, pods));

            assertThat(view())
                    .as("step %d", step)
                    .isEqualTo(new ViewBuilder("uid-self").build(objects()).view());
        }
    }

    @Test
    void aViewCanBeBuiltFromItsValues() {
        listed(Members.STRICT, pod("a", "10.1.0.1"));
        listed("web", pod("a", "10.1.0.1"));

        assertThat(ClusterView.of(view().members(), Map.of(at(WEB, 80), web()))).isEqualTo(view());
    }
}
