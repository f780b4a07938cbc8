package io.dunlin.benchmarks.hotloop;

/** The contents of a batch. Each kind has {@value #PACKETS} TCP segments on the wire. */
public enum Traffic {
    /** IP packets of 64 bytes, each of another connection. */
    BYTES_64(64, Traffic.PACKETS),

    /** IP packets of 1,400 bytes, each of another connection. */
    BYTES_1400(1400, Traffic.PACKETS),

    /** IP packets of 100 to 1,000 bytes, each of another connection. */
    MIXED(550, Traffic.PACKETS),

    /** One GSO packet, which is segmented into IP packets of 1,400 bytes, or coalesced from them. */
    GSO(1400, 1);

    /** The number of full-size ESP packets that fit into one UDP GSO send. */
    static final int PACKETS = 44;

    /** The mean size of an IP packet. */
    final int packetBytes;

    final int connections;

    Traffic(int packetBytes, int connections) {
        this.packetBytes = packetBytes;
        this.connections = connections;
    }

    /** Returns the payload of each segment of the connection with this number. */
    int segmentBytes(int connection) {
        int deviation = this == MIXED ? connection * 17 % PACKETS * 900 / (PACKETS - 1) - 450 : 0;
        return packetBytes + deviation - Connection.HEADERS;
    }

    int segmentsPerConnection() {
        return PACKETS / connections;
    }
}
