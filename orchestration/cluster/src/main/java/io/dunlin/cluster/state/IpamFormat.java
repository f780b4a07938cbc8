package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Policy;
import io.dunlin.ipam.Subnet;
import java.time.Duration;

/** Encodes and decodes address plans and address pools. */
final class IpamFormat {
    private IpamFormat() {}

    static void write(ByteWriter out, AddressPlan plan) {
        out.subnet(plan.subnet()).bool(plan.gateway() != null);
        if (plan.gateway() != null) {
            out.address(plan.gateway());
        }
        out.bool(plan.range() != null);
        if (plan.range() != null) {
            out.subnet(plan.range());
        }
    }

    static AddressPlan read(ByteReader in) {
        Subnet subnet = in.subnet();
        Address gateway = in.bool() ? in.address() : null;
        Subnet range = in.bool() ? in.subnet() : null;
        return new AddressPlan(subnet, gateway, range);
    }

    static void write(ByteWriter out, IpamConfig config) {
        out.list(config.pools(), (each, pool) -> each.subnet(pool.range()).int32(pool.subnetPrefix()))
                .list(config.exclusions(), ByteWriter::subnet)
                .constant(config.policy())
                .int64(config.quarantine().toMillis());
    }

    static IpamConfig readConfig(ByteReader in) {
        return new IpamConfig(
                in.list(each -> new AddressPool(each.subnet(), each.int32())),
                in.list(ByteReader::subnet),
                in.constant(Policy.class),
                Duration.ofMillis(in.int64()));
    }
}
