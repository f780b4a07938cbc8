package io.dunlin.gossip.sockets;

import static io.dunlin.gossip.transport.TestAddresses.literal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The stations of one test, closed together. */
final class Stations implements AutoCloseable {
    static final Duration LONG = Duration.ofSeconds(30);

    private final List<Station> all = new ArrayList<>();

    Station open(String address) throws IOException {
        return open(at(address, 0), LONG);
    }

    Station open(InetSocketAddress listen, Duration streamTimeout) throws IOException {
        return open(listen, streamTimeout, Station.LARGE_HEAP);
    }

    Station open(InetSocketAddress listen, Duration streamTimeout, long maxHeap) throws IOException {
        var station = new Station(listen, streamTimeout, maxHeap);
        all.add(station);
        return station;
    }

    static InetSocketAddress at(String address, int port) {
        return new InetSocketAddress(literal(address), port);
    }

    @Override
    public void close() {
        all.forEach(Station::close);
    }
}
