package io.dunlin.daemon.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.api.request.MemberRequests.UpdateNode;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NetworkRequests.RemoveNetwork;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.daemon.api.request.RequestSchema;
import io.dunlin.daemon.api.request.ServiceRequests.DrainBackend;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.request.SwarmRequests.InitSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.JoinSwarm;
import io.dunlin.daemon.api.spec.HostAddresses;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.SettingChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskInputs;
import io.dunlin.daemon.api.spec.TaskOptionChange;
import io.dunlin.daemon.api.spec.TaskPlacement;
import io.dunlin.daemon.api.spec.TaskWorkload;
import io.dunlin.node.NetworkSpec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestCodecTest {
    private static JsonNode json(String text) throws IOException {
        return new JsonMapper().readTree(text.replace('\'', '"'));
    }

    private static void assertSentAs(Request<?> request, String expected) throws IOException {
        assertThat(json(RequestCodec.encode(request).toString())).isEqualTo(json(expected));
        assertThat(RequestCodec.decode(json(expected), request.getClass())).isEqualTo(request);
    }

    /** A node of an earlier version rejects a field that it does not know, even one with a default value. */
    @Test
    void fieldsWithDefaultValuesAreNotSent() throws IOException {
        assertSentAs(new GetStatus(), "{'ask':'status'}");
        assertSentAs(new ListNetworks(null), "{'ask':'networks'}");
        assertSentAs(new RemoveNetwork("a", false), "{'ask':'remove-network','network':'a'}");
        assertSentAs(UpdateNode.ofRole("a", "worker", false), "{'ask':'update-node','node':'a','role':'worker'}");
        assertSentAs(
                new CreateNetwork(PlainRequests.networkJson(NetworkSpec.named("a"))),
                "{'ask':'create-network','network':{'name':'a'}}");
        assertSentAs(new InitSwarm(HostAddresses.DEFAULTS, List.of(), null, false), "{'ask':'swarm-init'}");
        assertSentAs(UpdateService.of(null, "a", PublishedChange.NONE, null), "{'ask':'update-service','service':'a'}");
    }

    @Test
    void zeroAndEmptyValuesThatMeanSomethingAreSent() throws IOException {
        assertSentAs(
                new DrainBackend(null, "a", "b", 0L, false), "{'ask':'drain','service':'a','backend':'b','millis':0}");
        assertSentAs(
                UpdateService.of(null, "a", PublishedChange.NONE, TaskChange.scale(0)),
                "{'ask':'update-service','service':'a','tasks':{'replicas':0}}");
        assertSentAs(
                new UpdateNode("a", null, null, Map.of("k", ""), List.of(), false),
                "{'ask':'update-node','node':'a','labels':{'k':''}}");
        var change = new TaskChange(
                new TaskWorkload(null, null, List.of(), false, false),
                TaskInputs.NONE,
                TaskPlacement.NONE,
                new SettingChange(Map.of("user", "")),
                TaskOptionChange.NONE,
                null);
        assertSentAs(
                UpdateService.of(null, "a", PublishedChange.NONE, change),
                "{'ask':'update-service','service':'a','tasks':{'arguments':[],'user':''}}");
    }

    @Test
    void aNullFieldIsTheSameAsAnAbsentOne() throws IOException {
        assertThat(RequestCodec.decode(
                        json(
                                "{'ask':'swarm-init','advertise':null,'dataPathPort':null,'pools':null,'maskLength':null,'forceNewCluster':null}"),
                        InitSwarm.class))
                .isEqualTo(new InitSwarm(HostAddresses.DEFAULTS, List.of(), null, false));
        ObjectNode allNull = JsonNodeFactory.instance.objectNode();
        RequestSchema.fieldNames(TaskChange.class).forEach(allNull::putNull);
        assertThat(RequestCodec.decode(allNull, TaskChange.class)).isEqualTo(TaskChange.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'token':['hunter2']}        | invalid value for "token": expected a string
            {'token':12345}              | invalid value for "token": expected a string
            {'managers':['a',null]}      | invalid value […] for "managers": expected an array of strings
            {'listen':{'a':'hunter2'}}   | invalid value {…} for "listen": expected a string
            {'dataPathPort':'4789'}      | invalid value "4789" for "dataPathPort": expected a 32-bit integer
            {'dataPathPort':4294967296}  | invalid value 4294967296 for "dataPathPort": expected a 32-bit integer
            {'addresses':{}}             | unknown field "addresses": expected one of ask, token, managers, advertise, listen, dataPath, dataPathPort
            """)
    void aWrongFieldIsNamedWithoutQuotingSecrets(String request, String message) {
        assertThatThrownBy(() -> RequestCodec.decode(json(request), JoinSwarm.class))
                .isInstanceOf(BadInput.class)
                .hasMessage(message);
    }
}
