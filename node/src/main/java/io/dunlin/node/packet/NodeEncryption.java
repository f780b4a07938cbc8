package io.dunlin.node.packet;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipsec.aead.AeadEngine;
import io.dunlin.ipsec.internal.EspTable;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.runtime.ShutdownSequence;
import io.dunlin.node.state.NodeKeyAdapter;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encryption state of a node's data path: the AES-GCM engine, the static security associations, and those derived
 * from the cluster's keys. A static association takes precedence over a derived one for the same VTEP. Thread-safe.
 */
public final class NodeEncryption implements NodeKeyAdapter.DataPathKeys {
    private static final PrintableLog LOG = PrintableLog.of(NodeEncryption.class);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final ShutdownSequence shutdown;
    private final DataPaths dataPaths;
    private final BooleanSupplier hasEncryptedNetwork;

    @GuardedBy("lock")
    private SecurityAssociations configured = SecurityAssociations.NONE;

    @GuardedBy("lock")
    private SecurityAssociations derived = SecurityAssociations.NONE;

    @GuardedBy("lock")
    private boolean hasEncryptedPaths;

    /** Whether the program manages associations itself, even if it has no peer at the moment. */
    private volatile boolean hasStaticKeys;

    private volatile @Nullable AeadEngine engine;

    public NodeEncryption(
            NodeEnvironment env,
            NodeLock lock,
            ShutdownSequence shutdown,
            DataPaths dataPaths,
            BooleanSupplier hasEncryptedNetwork) {
        this.env = env;
        this.lock = lock;
        this.shutdown = shutdown;
        this.dataPaths = dataPaths;
        this.hasEncryptedNetwork = hasEncryptedNetwork;
    }

    /**
     * Replaces the static security associations. When this method returns, no worker still uses the previous
     * associations.
     */
    public void setStatic(SecurityAssociations associations) throws IOException {
        synchronized (lock) {
            shutdown.requireOpen();
            configured = associations;
            install();
            hasStaticKeys = true;
        }
    }

    public boolean hasStaticKeys() {
        return hasStaticKeys;
    }

    public boolean hasStaticKeysFor(IpAddress vtep) {
        synchronized (lock) {
            return configured.outbound().stream().anyMatch(each -> each.vtep().equals(vtep));
        }
    }

    /** Returns whether a VTEP has no keys, and the program has never set any. */
    public boolean lacksKeysFor(IpAddress vtep) {
        synchronized (lock) {
            return !hasStaticKeys
                    && derived.outbound().stream().noneMatch(each -> each.vtep().equals(vtep));
        }
    }

    /** Does nothing after the node is closed, because the keys have been wiped by then. */
    @Override
    public void derive(SecurityAssociations associations) throws IOException {
        synchronized (lock) {
            if (!shutdown.isClosed()) {
                derived = associations;
                install();
            }
        }
    }

    /** Installs the cluster's keys from now on, because a path needs them for plain networks too. */
    public void encryptPaths() {
        synchronized (lock) {
            hasEncryptedPaths = true;
            try {
                install();
            } catch (IOException e) {
                env.errors().record("cannot install the security associations of encrypted paths", e);
            }
        }
    }

    /** Returns whether the node is attached to an encrypted network, or has had a path that is not direct. */
    public boolean isNeeded() {
        synchronized (lock) {
            return hasEncryptedPaths || hasEncryptedNetwork.getAsBoolean();
        }
    }

    @Override
    public boolean isEncrypting() {
        return engine != null;
    }

    /**
     * Installs the current security associations in the data-path workers. Associations derived from the cluster's keys
     * are installed only if they are {@linkplain #isNeeded needed}.
     */
    public void install() throws IOException {
        synchronized (lock) {
            SecurityAssociations all = associations();
            if (engine != null || !all.equals(SecurityAssociations.NONE)) {
                dataPaths.adopt(all, engine());
            }
        }
    }

    @GuardedBy("lock")
    private SecurityAssociations associations() {
        return isNeeded() ? configured.and(derived) : configured;
    }

    /** Returns a number that changes when a packet is encrypted for a VTEP. */
    public long sentTo(IpAddress vtep) {
        synchronized (lock) {
            return associations().outbound().stream()
                    .filter(each -> each.vtep().equals(vtep))
                    .mapToLong(each -> each.sa().used())
                    .sum();
        }
    }

    /** Returns a number that changes when an authentic packet arrives from a VTEP. */
    public long receivedFrom(IpAddress vtep) {
        synchronized (lock) {
            return associations().inbound().stream()
                    .filter(each -> each.vtep().equals(vtep))
                    .mapToLong(each -> each.sa().highestReceived())
                    .sum();
        }
    }

    /**
     * Returns the active security associations, including their keys, formatted as rows of Wireshark's ESP SA table.
     *
     * @param underlayAddress returns the address that a VTEP has in captured packets
     */
    public List<String> reveal(UnaryOperator<IpAddress> underlayAddress) {
        synchronized (lock) { // prevents keys from being wiped concurrently
            shutdown.requireOpen();
            // Format each association separately, because several VTEPs can have the same underlay address.
            SecurityAssociations all = associations();
            Stream<SecurityAssociations> outbound = all.outbound().stream()
                    .map(each -> new SecurityAssociations.Outbound(
                            underlayAddress.apply(each.vtep()), each.port(), each.sa()))
                    .map(each -> new SecurityAssociations(List.of(each), List.of()));
            Stream<SecurityAssociations> inbound = all.inbound().stream()
                    .map(each -> new SecurityAssociations.Inbound(underlayAddress.apply(each.vtep()), each.sa()))
                    .map(each -> new SecurityAssociations(List.of(), List.of(each)));
            return Stream.concat(outbound, inbound)
                    .flatMap(each -> EspTable.lines(env.dataPath(), each).stream())
                    .toList();
        }
    }

    /** Returns the AES-GCM engine, or null if it has not been loaded yet. */
    public @Nullable AeadEngine engineInUse() {
        synchronized (lock) {
            return engine;
        }
    }

    /** Returns the name of the AES-GCM engine, if it has been loaded. */
    public Optional<String> engineName() {
        synchronized (lock) {
            return Optional.ofNullable(engine).map(AeadEngine::name);
        }
    }

    /**
     * Returns the node's AES-GCM engine, loading it on first use.
     *
     * @throws IllegalArgumentException if the configured engine is not available on this machine
     */
    public AeadEngine engine() {
        synchronized (lock) {
            AeadEngine chosen = engine;
            if (chosen == null) {
                chosen = env.config().aead().load();
                engine = chosen;
                LOG.debug("node {}: AES-GCM engine: {}", env.name(), chosen.name());
            }
            return chosen;
        }
    }
}
