package io.dunlin.kubernetes.pairs;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** The kernels of all workloads of a test, with a firewall between them. No program ever accepts a connection. */
final class FakeKernel implements KernelSockets {
    enum Rule {
        DROP,
        REJECT,
        PROXY
    }

    final Map<Integer, Rule> rules = new ConcurrentHashMap<>();
    final Set<Inbound> queued = ConcurrentHashMap.newKeySet();
    private final AtomicInteger ports = new AtomicInteger(40_000);

    @Override
    public Client bind(InetAddress own) {
        int sourcePort = ports.incrementAndGet();
        return new Client() {
            @Override
            public int port() {
                return sourcePort;
            }

            @Override
            public void connect(InetSocketAddress server, Duration timeout) throws IOException {
                switch (rules.get(server.getPort())) {
                    case DROP -> throw new SocketTimeoutException();
                    case REJECT -> throw new ConnectException("Connection refused");
                    case PROXY -> {}
                    case null -> queued.add(new Inbound(new InetSocketAddress(own, sourcePort), server.getPort()));
                }
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Set<Inbound> findQueued(Set<Inbound> wanted) {
        return wanted.stream().filter(queued::contains).collect(Collectors.toSet());
    }
}
