package io.dunlin.node.state.addresses;

import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.state.addresses.AddressMessage.Addresses;
import io.dunlin.node.state.addresses.AddressMessage.Remembered;
import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link Allocator}s of a node, and the {@link Views} of the subnets that it has been asked about. Not thread-safe. */
final class Subnets {
    private final Context context;
    private final IpamConfig config;
    private final Sightings sightings;
    private final BooleanSupplier isAlone;
    private final Map<SubnetId, Allocator> allocators = new LinkedHashMap<>();
    private final Map<SubnetId, Views> views = new HashMap<>();

    Subnets(Context context, IpamConfig config, Sightings sightings, BooleanSupplier isAlone) {
        this.context = context;
        this.config = config;
        this.sightings = sightings;
        this.isAlone = isAlone;
    }

    Collection<Allocator> all() {
        return List.copyOf(allocators.values());
    }

    /** Creates the allocators of a network, with the shares of the state file if it comes from there. */
    List<Allocator> add(String name, NetworkRecord record, StoredState.@Nullable Content stored) {
        var added = new ArrayList<Allocator>();
        for (Cidr subnet : record.subnets()) {
            var id = new SubnetId(record.vni(), subnet);
            var share = new Share(
                    context,
                    context.store().shareFile(name, subnet),
                    stored == null ? new StoredState.StoredShare() : stored.share(name, subnet));
            var allocator = new Allocator(
                    context,
                    id,
                    share,
                    viewsOf(id),
                    sightings,
                    new Allocator.Settings(excluded(subnet), config.policy(), stored != null));
            allocators.put(id, allocator);
            added.add(allocator);
        }
        return added;
    }

    private AddressSet excluded(Cidr subnet) {
        AddressSet all = AddressSet.allocatable(subnet);
        return AddressSet.union(config.exclusions().stream()
                .map(IpamAddresses::cidr)
                .filter(subnet::overlaps)
                .map(range -> range.contains(subnet.base()) && range.prefix() <= subnet.prefix()
                        ? all
                        : AddressSet.range(AddressSet.numberOf(range.base()), AddressSet.numberOf(range.last()) + 1))
                .toList());
    }

    /** A JVM holds no share, so its allocators only store its addresses. */
    void open(Allocator allocator) {
        if (context.messenger().isHost()) {
            if (isAlone.getAsBoolean()) {
                allocator.scatter();
            }
            allocator.open();
        }
    }

    void remove(Allocator allocator) {
        allocators.remove(allocator.id());
        allocator.close();
    }

    private Views viewsOf(SubnetId id) {
        return views.computeIfAbsent(id, _ -> new Views(context));
    }

    void onMessage(AddressMessage message, Addresses body) {
        SubnetId id = body.subnet();
        boolean isLatest = viewsOf(id).update(message, body);
        Allocator allocator = allocators.get(id);
        if (message.isAnswer()) {
            if (allocator != null) {
                allocator.onAnswer(message, body, isLatest);
            }
            return;
        }
        Remembered remembered = sightings.remembered(id.vni(), body.isFirst() ? message.from() : null);
        context.messenger()
                .answer(
                        message,
                        allocator == null
                                ? new Addresses(id, null, AddressSet.EMPTY, false, remembered)
                                : allocator.answer(message, body, isLatest, remembered));
    }

    /** Continues the allocators that wait for something, because hosts have come or gone. */
    void step() {
        all().stream().filter(Allocator::isBusy).forEach(Allocator::step);
    }

    void expire() {
        views.entrySet()
                .removeIf(each -> each.getValue().expire(allocators.containsKey(each.getKey()))
                        && !allocators.containsKey(each.getKey()));
        allocators.values().forEach(Allocator::expire);
    }
}
