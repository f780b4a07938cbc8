package io.dunlin.daemon.cni;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class CniCallTest {
    @Test
    void takesAddressesFromTheCapabilityOrElseFromTheArguments() {
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        assertThat(new CniCall(request).addresses()).isEmpty();

        request.put("CNI_ARGS", "IgnoreUnknown=1;IP=10.7.0.77,fd07::77/64");
        assertThat(new CniCall(request).addresses()).containsExactly("10.7.0.77", "fd07::77");

        request.putObject("runtimeConfig").putArray("ips").add("10.7.0.5/24");
        assertThat(new CniCall(request).addresses()).containsExactly("10.7.0.5");
    }
}
