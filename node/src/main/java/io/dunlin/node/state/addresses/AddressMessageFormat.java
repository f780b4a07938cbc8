package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.addresses.AddressMessage.Addresses;
import io.dunlin.node.state.addresses.AddressMessage.Binding;
import io.dunlin.node.state.addresses.AddressMessage.Body;
import io.dunlin.node.state.addresses.AddressMessage.Definition;
import io.dunlin.node.state.addresses.AddressMessage.Hello;
import io.dunlin.node.state.addresses.AddressMessage.Host;
import io.dunlin.node.state.addresses.AddressMessage.Names;
import io.dunlin.node.state.addresses.AddressMessage.Remembered;
import io.dunlin.node.state.addresses.AddressMessage.State;
import io.dunlin.node.state.addresses.AddressMessage.Status;
import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of an {@link AddressMessage}. Numbers are varints, a list begins with its length, a string with its length in
 * one byte, and an optional field with 0 or 1. Later versions may append fields.
 * <pre>
 * "da" (2) │ version (1) │ from │ to │ incarnation │ serial │ bootstrap time │ digest │ round │ is answer │ hosts │ kind
 * host: name, incarnation, is retired, silence in milliseconds
 * kind 0, hello:     is ready
 * kind 1, names:     network │ definitions: name, status, length, {@link NetworkRecord}
 * kind 2, addresses: VNI │ subnet │ optional state │ transfer │ is first │ blocked │ absent: name, set │ stale │ previous: name, set
 * state: share │ free │ used │ claim │ stamp │ optional binding │ optional declared binding
 * binding: holder │ number │ bootstrap time │ stamp
 * </pre>
 */
final class AddressMessageFormat {
    private static final int PREFIX = 0x6461_02;
    private static final int PREFIX_BYTES = 3;
    private static final int HELLO = 0;
    private static final int NAMES = 1;
    private static final int ADDRESSES = 2;

    /** Incarnations and times are stored and announced in six bytes, and a host must be able to exceed any that it is told. */
    private static final long MAX_TIME = 1L << 47;

    /** The statuses, indexed by their encoding. */
    private static final List<Status> STATUSES = List.of(Status.OPEN, Status.STORED, Status.PROPOSED, Status.ABSENT);

    private AddressMessageFormat() {}

    static boolean matches(Bytes bytes) {
        return new RecordReader(bytes).number(PREFIX_BYTES) == PREFIX;
    }

    static Bytes encode(AddressMessage message) {
        var out = new RecordWriter()
                .number(PREFIX, PREFIX_BYTES)
                .string(message.from())
                .string(message.to());
        out.varint(message.incarnation())
                .varint(message.serial())
                .varint(message.bootstrapTime())
                .varint(message.digest());
        out.varint(message.round())
                .flag(message.isAnswer())
                .varint(message.hosts().size());
        for (Host host : message.hosts()) {
            out.string(host.name()).varint(host.incarnation()).flag(host.isRetired());
            out.varint(TimeUnit.NANOSECONDS.toMillis(host.silence()));
        }
        switch (message.body()) {
            case Hello hello -> out.varint(HELLO).flag(hello.isReady());
            case Names names -> write(names, out.varint(NAMES));
            case Addresses addresses -> write(addresses, out.varint(ADDRESSES));
        }
        return out.bytes();
    }

    private static void write(Names names, RecordWriter out) {
        out.string(names.network()).varint(names.definitions().size());
        for (Definition each : names.definitions()) {
            Bytes record = each.record().encode();
            out.string(each.name())
                    .varint(STATUSES.indexOf(each.status()))
                    .number(record.length(), 2)
                    .raw(record);
        }
    }

    private static void write(Addresses body, RecordWriter out) {
        State state = body.state();
        out.varint(body.subnet().vni().value())
                .subnets(List.of(body.subnet().range()))
                .flag(state != null);
        if (state != null) {
            List.of(state.share(), state.free(), state.used(), state.claim()).forEach(set -> set.write(out));
            write(state.binding(), out.varint(state.stamp()));
            write(state.declared(), out);
        }
        body.transfer().write(out);
        body.remembered().blocked().write(out.flag(body.isFirst()));
        write(body.remembered().absent(), out);
        body.remembered().stale().write(out);
        write(body.remembered().previous(), out);
    }

    private static void write(@Nullable Binding binding, RecordWriter out) {
        out.flag(binding != null);
        if (binding != null) {
            out.string(binding.holder()).varint(binding.number());
            out.varint(binding.precedence().bootstrapTime())
                    .varint(binding.precedence().stamp());
        }
    }

    private static void write(Map<String, AddressSet> sets, RecordWriter out) {
        out.varint(sets.size());
        sets.forEach((name, set) -> set.write(out.string(name)));
    }

    /** Decodes untrusted bytes, or returns empty if they are malformed. */
    static Optional<AddressMessage> decode(Bytes bytes) {
        var in = new RecordReader(bytes);
        try {
            require(in.number(PREFIX_BYTES) == PREFIX);
            String from = name(in);
            String to = name(in);
            long incarnation = time(in);
            long serial = in.varint();
            long bootstrapTime = time(in);
            long digest = in.varint();
            long round = in.varint();
            boolean isAnswer = in.flag();
            List<Host> hosts = list(in, () -> new Host(name(in), time(in), in.flag(), silence(in)));
            var message = new AddressMessage(
                    from, to, incarnation, serial, bootstrapTime, digest, hosts, round, isAnswer, body(in));
            return in.isMalformed() ? Optional.empty() : Optional.of(message);
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // A field has an invalid value.
        }
    }

    private static Body body(RecordReader in) {
        return switch ((int) in.number(1)) {
            case HELLO -> new Hello(in.flag());
            case NAMES -> new Names(name(in), list(in, () -> definition(in)));
            case ADDRESSES -> addresses(in);
            default -> throw new IllegalArgumentException("unknown kind");
        };
    }

    private static Definition definition(RecordReader in) {
        String name = name(in);
        long status = in.varint();
        Optional<NetworkRecord> record = NetworkRecord.decode(in.raw((int) in.number(2)));
        require(status < STATUSES.size() && record.isPresent());
        return new Definition(name, record.orElseThrow(), STATUSES.get((int) status));
    }

    private static Addresses addresses(RecordReader in) {
        var vni = new Vni((int) in.varint());
        List<Cidr> subnets = in.subnets(1);
        require(subnets.size() == 1);
        return new Addresses(
                new SubnetId(vni, subnets.getFirst()),
                in.flag() ? new State(set(in), set(in), set(in), set(in), time(in), binding(in), binding(in)) : null,
                set(in),
                in.flag(),
                new Remembered(set(in), sets(in), set(in), sets(in)));
    }

    private static @Nullable Binding binding(RecordReader in) {
        return in.flag() ? new Binding(holder(in), in.varint(), new Precedence(time(in), time(in))) : null;
    }

    private static Map<String, AddressSet> sets(RecordReader in) {
        var sets = new TreeMap<String, AddressSet>();
        list(in, () -> Map.entry(holder(in), set(in))).forEach(each -> sets.put(each.getKey(), each.getValue()));
        return sets;
    }

    private static AddressSet set(RecordReader in) {
        return AddressSet.read(in);
    }

    private static <T> List<T> list(RecordReader in, Supplier<T> element) {
        var list = new ArrayList<T>();
        for (long left = in.varint(); left > 0 && !in.isMalformed(); left--) {
            list.add(element.get());
        }
        return list;
    }

    private static long silence(RecordReader in) {
        return Math.min(TimeUnit.MILLISECONDS.toNanos(in.varint()), Long.MAX_VALUE / 4);
    }

    private static long time(RecordReader in) {
        long time = in.varint();
        require(time < MAX_TIME);
        return time;
    }

    private static String name(RecordReader in) {
        String name = in.string();
        require(LegalName.isLegal(name));
        return name;
    }

    private static String holder(RecordReader in) {
        String holder = in.string();
        require(HolderNames.isHolder(holder));
        return holder;
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException("invalid field");
        }
    }
}
