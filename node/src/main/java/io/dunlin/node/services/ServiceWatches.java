package io.dunlin.node.services;

import io.dunlin.node.ServiceStatus;
import io.dunlin.node.ServiceWatcher;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The service watchers and their pending notifications. A watcher may call the node; the resulting changes are
 * delivered after all watchers have received the earlier ones. An exception from a watcher is logged, and the others
 * are still notified. Guarded by the node's lock, except for closing a watch.
 */
public final class ServiceWatches {
    private final ErrorLog errors;
    private final List<Watch> watches = new CopyOnWriteArrayList<>(); // any thread may remove a watch
    private final Set<NameInNetwork> untold = new LinkedHashSet<>();
    private final List<Watch> ending = new ArrayList<>();
    private boolean isTelling;

    /** One registration, compared by identity because a watcher may be registered twice. */
    private static final class Watch {
        final Vni vni;
        final ServiceWatcher watcher;

        Watch(Vni vni, ServiceWatcher watcher) {
            this.vni = vni;
            this.watcher = watcher;
        }
    }

    ServiceWatches(ErrorLog errors) {
        this.errors = errors;
    }

    /** Registers a watcher for a network's services, until the returned handle or the network is closed. */
    public AutoCloseable add(Vni vni, ServiceWatcher watcher) {
        var watch = new Watch(vni, watcher);
        watches.add(watch);
        return () -> watches.remove(watch);
    }

    /** Queues notifications for the next {@link #tell}. */
    void changed(Collection<NameInNetwork> services) {
        untold.addAll(services);
    }

    /** Removes the watches of a closed network once their pending notifications have been delivered. */
    void end(Vni vni) {
        watches.stream().filter(watch -> watch.vni.equals(vni)).forEach(ending::add);
    }

    /** @param status returns the current status of a service at the time of each notification */
    void tell(Function<NameInNetwork, Optional<ServiceStatus>> status) {
        if (isTelling) {
            return; // a reentrant call from a watcher; the outer call delivers the new changes
        }
        isTelling = true;
        try {
            while (!untold.isEmpty()) {
                List<NameInNetwork> now = List.copyOf(untold);
                untold.clear();
                now.forEach(service -> tell(service, status));
            }
            watches.removeAll(ending);
            ending.clear();
        } finally {
            isTelling = false;
        }
    }

    private void tell(NameInNetwork service, Function<NameInNetwork, Optional<ServiceStatus>> status) {
        for (Watch watch : watches) {
            if (watch.vni.equals(service.vni())) {
                try {
                    watch.watcher.changed(service.folded(), status.apply(service));
                } catch (RuntimeException e) {
                    errors.record("service watcher", e);
                }
            }
        }
    }
}
