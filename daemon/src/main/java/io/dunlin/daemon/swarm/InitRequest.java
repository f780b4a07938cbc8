package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.config.PoolRanges;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.util.List;

/** Begins a swarm, or goes on alone with the one that the host manages. The answer has the token that workers join with. */
record InitRequest(SwarmHost host) implements Request {
    private static final int DATA_PATH_PORT = 4789; // RFC 7348

    @Override
    public String name() {
        return "swarm-init";
    }

    @Override
    public String form() {
        return "{\"ask\":\"swarm-init\"}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields = new RequestFields(
                request,
                "ask",
                "advertise",
                "listen",
                "dataPath",
                "dataPathPort",
                "pools",
                "maskLength",
                "forceNewCluster");
        if (fields.yesOrNo("forceNewCluster")) {
            host.forceNewCluster();
        } else {
            Integer port = fields.whole("dataPathPort");
            List<String> pools = fields.texts("pools");
            IpamConfig ranges = pools.isEmpty() && fields.whole("maskLength") == null
                    ? IpamConfig.defaults()
                    : PoolRanges.of(pools.isEmpty() ? List.of("10.0.0.0/8") : pools, fields.whole("maskLength"));
            host.init(SwarmRequests.place(fields), ranges, port == null ? DATA_PATH_PORT : port);
        }
        return Answer.of(SwarmRequests.reply(host, host.credentials().joinToken(SwarmRole.WORKER)));
    }
}
