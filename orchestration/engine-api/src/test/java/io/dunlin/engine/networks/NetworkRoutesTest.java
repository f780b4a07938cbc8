package io.dunlin.engine.networks;

import static io.dunlin.engine.networks.EngineNetworks.json;
import static io.dunlin.engine.networks.EngineNetworks.names;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.SwarmNetwork;
import io.dunlin.swarm.SwarmNetworkSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class NetworkRoutesTest {
    private final ApiFixture api;

    NetworkRoutesTest() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    private Reply create(String name, String fields) throws IOException {
        return api.post(
                "/networks/create",
                json("{'Name':'" + name + "','Driver':'overlay'}").setAll(json("{" + fields + "}")));
    }

    private static String filters(String text) {
        return "?" + ApiClient.filters(json(text).toString());
    }

    private List<String> list(String filters) throws IOException {
        return names(api.get("/networks" + filters(filters)).expect(200).json());
    }

    @Test
    void everySettingReachesTheSwarmAndReadsBackAsGiven() throws IOException {
        String options = "{'encrypted':'true','com.docker.network.driver.mtu':'1400','color':'red',"
                + "'com.docker.network.driver.overlay.vxlanid_list':'5000'}";
        String subnets = "[{'Subnet':'10.5.0.0/16','IPRange':'10.5.1.0/24','Gateway':'10.5.0.9'},"
                + "{'Subnet':'fd00:5::/64','Gateway':'fd00:5::1'}]";
        JsonNode created = create(
                        "back",
                        "'Internal':true,'Attachable':true,'EnableIPv6':true,'Labels':{'a':'b'},'Options':" + options
                                + ",'IPAM':{'Driver':'default','Config':" + subnets + "}")
                .expect(201)
                .json();
        assertThat(created.path("Warning").asText()).isEqualTo("these driver options have no effect: color");

        SwarmNetwork network = api.swarm().network("back");
        assertThat(List.of(network.isEncrypted(), network.isInternal(), network.isAttachable()))
                .containsOnly(true);
        assertThat(List.of(network.vni(), network.underlayMtu())).containsExactly(5000, 1400);
        JsonNode read = api.get("/networks/" + network.id().substring(0, 12) + "?scope=swarm")
                .expect(200)
                .json();
        assertThat(read.path("Id")).isEqualTo(created.path("Id"));
        assertThat(read.path("Options")).isEqualTo(json(options));
        assertThat(read.path("Labels")).isEqualTo(json("{'a':'b'}"));
        assertThat(read.at("/IPAM/Config"))
                .isEqualTo(json("{'all':" + subnets + "}").path("all"));
        assertThat(NetworkJson.forTask(network)
                        .at("/IPAMOptions/Configs/0/Range")
                        .asText())
                .isEqualTo("10.5.1.0/24");
    }

    @Test
    void aNetworkIsEncryptedByDefaultButShowsOnlyTheOptionsThatItWasGiven() throws IOException {
        for (String name : List.of("silent", "explicit")) {
            create(name, name.equals("silent") ? "'Options':{}" : "'Options':{'encrypted':''}")
                    .expect(201);
            JsonNode read = api.get("/networks/" + name).expect(200).json();

            assertThat(api.swarm().network(name).isEncrypted()).isTrue();
            assertThat(read.path("Options").has("encrypted")).isEqualTo(name.equals("explicit"));
            assertThat(read.path("Labels")).isEmpty();
        }
    }

    @Test
    void theOptionMulticastReachesTheSwarmAndReadsBackAsGiven() throws IOException {
        for (String value : List.of("", "true", "false")) {
            JsonNode created = create("cast" + value, "'Options':{'multicast':'" + value + "'}")
                    .expect(201)
                    .json();

            assertThat(created.path("Warning").asText()).isEmpty();
            assertThat(api.swarm().network("cast" + value).hasMulticast()).isEqualTo(!value.equals("false"));
            assertThat(api.get("/networks/cast" + value)
                            .json()
                            .at("/Options/multicast")
                            .textValue())
                    .isEqualTo(value);
        }
        create("bad", "'Options':{'multicast':'maybe'}").expect(400);
    }

    @Test
    void ipv6IsAddedToAnAllocatedIpv4Subnet() throws IOException {
        create("given", "'EnableIPv6':true,'IPAM':{'Config':[{'Subnet':'fd00:6::/64'}]}")
                .expect(201);
        create("chosen", "'EnableIPv6':true").expect(201);

        assertThat(api.get("/networks/given").json().findValuesAsText("Subnet"))
                .containsExactly("10.0.1.0/24", "fd00:6::/64");
        assertThat(api.get("/networks/chosen").json().findValuesAsText("Subnet").toString())
                .matches("\\[10\\.0\\.2\\.0/24, fd[0-9a-f:]+/64]");
        assertThat(api.swarm().network("chosen").isAttachable()).isFalse();
    }

    @Test
    void theFirstNetworkOfASwarmCanBeCreatedAgainWithItsSubnet() throws IOException {
        String subnet = "'IPAM':{'Config':[{'Subnet':'10.20.0.0/24'}]}";
        create("fixed", subnet).expect(201);
        api.delete("/networks/fixed").expect(204);
        create("fixed", subnet).expect(201);
    }

    @Test
    void aFieldThatDockerDoesNotKnowIsIgnoredWithAWarning() throws IOException {
        assertThat(create("back", "'Colour':1").expect(201).text()).contains("ignored: Colour");
    }

    @Test
    void whatCannotBeHonoredIsRefused() throws IOException {
        Map<String, String> refusals = Map.of(
                "'IPAM':{'Driver':'infoblox'}", "IPAM.Driver",
                "'IPAM':{'Config':[{'Subnet':'10.5.0.0/24','AuxiliaryAddresses':{'a':'10.5.0.5'}}]}", "Auxiliary",
                "'IPAM':{'Config':[{'Subnet':'10.5.0.0/33'}]}", "33",
                "'ConfigFrom':{'Network':'template'}", "ConfigFrom",
                "'EnableIPv4':false", "EnableIPv4",
                "'Ingress':true,'Attachable':true", "cannot be attachable",
                "'Options':{'com.docker.network.driver.mtu':'large'}", "mtu",
                "'Labels':{'io.dunlin.driver-option.encrypted':''}", "reserved",
                "'Driver':'macvlan','Scope':'swarm'", "Scope");
        for (var refusal : refusals.entrySet()) {
            assertThat(create("back", refusal.getKey()).expect(400).message()).contains(refusal.getValue());
        }
        create("host", "").expect(403);
        create("second", "'Ingress':true").expect(409);
        create("ingress", "").expect(409);
        create("ingress", "'Driver':'bridge'").expect(409);
        assertThat(list("{}")).containsExactly("ingress");
    }

    @Test
    void eachNetworkIsListedOnceAndFiltersApplyToBothKinds() throws IOException {
        var engine = new EngineNetworks(api.startEngine());
        create("shop_back", "'Labels':{'stack':'shop'}").expect(201);
        create("front", "'Attachable':true").expect(201);
        create("local", "'Driver':'bridge'").expect(201);
        create("local", "").expect(409);
        engine.addStandIn("shop_back").putObject("Containers").putObject("c1").put("Name", "web");
        engine.addStandIn("removed");
        engine.add("{'Name':'front','Driver':'dunlin'}");
        engine.add("{'Name':'of-docker-swarm','Driver':'overlay','Scope':'swarm'}");
        api.node().network("front").attach(EndpointSpec.named("db").inMemory());

        assertThat(list("{}")).containsExactlyInAnyOrder("ingress", "shop_back", "front", "local");
        assertThat(list("{'driver':['bridge']}")).containsExactly("local");
        assertThat(list("{'name':['back']}")).containsExactly("shop_back");
        assertThat(list("{'name':['^front$','(']}")).containsExactly("front");
        assertThat(list("{'scope':['swarm'],'label':['stack=shop']}")).containsExactly("shop_back");
        assertThat(list("{'scope':['swarm'],'dangling':['true']}")).containsExactly("shop_back");
        assertThat(list("{'scope':['swarm'],'type':['builtin']}")).isEmpty();
        for (String invalid : List.of("{'color':['red']}", "{'type':['odd']}", "{'id':['(.*){20}(.*)\\\\1!']}")) {
            api.get("/networks" + filters(invalid)).expect(400);
        }
        assertThat(api.get("/networks/shop_back")
                        .json()
                        .at("/Containers/c1/Name")
                        .asText())
                .isEqualTo("web");
        assertThat(api.get("/networks/front").json().path("Scope").asText()).isEqualTo("swarm");
        assertThat(api.get("/networks/local").json().path("Driver").asText()).isEqualTo("bridge");
        api.get("/networks/local?scope=swarm").expect(404);
        api.delete("/networks/of-docker-swarm").expect(404);

        api.stopEngine();
        assertThat(list("{}")).containsExactlyInAnyOrder("ingress", "shop_back", "front");
    }

    @Test
    void removalTakesTheStandInAlongAndSparesWhatIsInUse() throws IOException {
        var engine = new EngineNetworks(api.startEngine());
        for (String name : List.of("first", "served", "unused", "kept")) {
            create(name, "'Labels':{'" + name + "':''}").expect(201);
            engine.addStandIn(name);
        }
        engine.add("{'Name':'old','Driver':'bridge'}");
        api.swarm().createService("served", ServiceSpec.named("web"));

        api.delete("/networks/first").expect(204);
        api.delete("/networks/first").expect(404);
        assertThat(api.delete("/networks/served").expect(400).message()).contains("in use by service");
        assertThat(prune("{'until':['2020-01-01T00:00:00Z']}")).isEqualTo("null");
        assertThat(prune("{'until':['1h30m'],'label!':['unused'],'label':['absent']}"))
                .isEqualTo("null");
        assertThat(prune("{'label!':['kept']}")).isEqualTo("[\"old\",\"unused\"]");
        assertThat(engine.names()).containsExactly("dunlin-served", "dunlin-kept");
        api.post("/networks/prune" + filters("{'until':['soon']}")).expect(400);
    }

    @Test
    void removalSparesTheDockerNetworksThatAUserHasCreated() throws IOException {
        var engine = new EngineNetworks(api.startEngine());
        for (String name : List.of("removed", "pruned")) {
            create(name, "").expect(201);
            engine.addStandIn(name);
            engine.add("{'Name':'my-%s','Driver':'dunlin','Options':{'name':'%s'}}".formatted(name, name));
        }

        api.delete("/networks/removed").expect(204);
        assertThat(engine.names()).containsExactly("my-removed", "dunlin-pruned", "my-pruned");

        api.delete("/networks/my-removed").expect(204);
        assertThat(prune("{}")).isEqualTo("[\"pruned\"]");
        assertThat(engine.names()).containsExactly("my-pruned");
    }

    private String prune(String filters) throws IOException {
        return api.post("/networks/prune" + filters(filters))
                .expect(200)
                .json()
                .path("NetworksDeleted")
                .toString();
    }

    @Test
    void aWorkerFindsANetworkThatItHasNotJoinedButCannotChangeIt() throws IOException {
        String id = api.swarm().createNetwork(SwarmNetworkSpec.named("back")).id();
        ApiClient worker = api.serve(api.worker("host2"));

        assertThat(worker.get("/networks").expect(200).json()).isEmpty();
        assertThat(worker.get("/networks/back").expect(200).json().path("Id").asText())
                .isEqualTo(id);
        worker.get("/networks/nowhere").expect(404);
        worker.delete("/networks/" + id).expect(503);
        worker.post("/networks/create", json("{'Name':'new','Driver':'overlay'}"))
                .expect(503);
        worker.post("/networks/prune").expect(200);
        assertThat(list("{}")).contains("back");
    }
}
