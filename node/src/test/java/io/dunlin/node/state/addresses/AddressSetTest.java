package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AddressSetTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private Set<Long> numbers() {
        return random.longs(random.nextInt(30), 0, 40).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    private static AddressSet of(Stream<Long> numbers) {
        return AddressSet.union(
                numbers.map(number -> AddressSet.of(number.longValue())).toList());
    }

    @Test
    void itAgreesWithASetOfNumbers() {
        for (int i = 0; i < 2000; i++) {
            Set<Long> left = numbers();
            Set<Long> right = numbers();
            AddressSet one = of(left.stream());
            AddressSet other = of(right.stream());
            int count = random.nextInt(35);
            assertThat(one.numbers()).containsExactlyElementsOf(left);
            assertThat(one.plus(other)).isEqualTo(of(Stream.concat(left.stream(), right.stream())));
            assertThat(one.minus(other).numbers())
                    .containsExactlyElementsOf(
                            left.stream().filter(each -> !right.contains(each)).toList());
            assertThat(one.intersect(other).numbers())
                    .containsExactlyElementsOf(
                            left.stream().filter(right::contains).toList());
            assertThat(one.lowest(count)).isEqualTo(of(left.stream().limit(count)));
            assertThat(one.highest(count)).isEqualTo(of(left.stream().skip(Math.max(0, left.size() - count))));
            var out = new RecordWriter();
            one.write(out);
            assertThat(AddressSet.read(new RecordReader(out.bytes()))).isEqualTo(one);
        }
    }

    @Test
    void theIndexOfSubnetsAgreesWithAScan() {
        var pool = new AddressPool(Subnet.parse("10.0.0.0/20"), 24);
        var occupancy = new Occupancy();
        var records = new TreeMap<String, NetworkRecord>();
        for (int i = 0; i < 2000; i++) {
            String name = "n" + random.nextInt(12);
            var address = IpamAddresses.address(IpAddress.ofIpv4((10 << 24) + random.nextInt(1 << 13)));
            Cidr subnet = IpamAddresses.cidr(Subnet.of(address, random.nextInt(19, 28)));
            var record = new NetworkRecord(new Vni(1 + i), List.of(subnet), false, false, false, "n", 1);
            assertThat(occupancy.namesNear(record))
                    .isEqualTo(records.keySet().stream()
                            .filter(each ->
                                    Objects.requireNonNull(records.get(each)).overlaps(record))
                            .collect(Collectors.toSet()));
            boolean isRemoved = random.nextBoolean();
            records.compute(name, (_, _) -> isRemoved ? null : record);
            occupancy.set(name, isRemoved ? Set.of() : Set.of(record));
            List<Subnet> all = records.values().stream()
                    .map(each -> IpamAddresses.subnet(each.subnets().getFirst()))
                    .toList();
            assertThat(occupancy.taken(pool)).isEqualTo(Occupancy.indexes(pool, all));
        }
    }
}
