package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.ipsec.InboundSa;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.ipsec.internal.SecurityAssociations.Inbound;
import io.dunlin.ipsec.internal.SecurityAssociations.Outbound;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.function.LongSupplier;

/**
 * Reads the {@code associations} section of the configuration file, which defines static IPsec security associations.
 * These are used with manually keyed peers, such as Linux xfrm peers.
 */
final class AssociationReader {
    /**
     * The size of the anti-replay window, in packets. It is large enough to tolerate the reordering caused by peers
     * that send from several threads.
     */
    private static final int REPLAY_WINDOW = 524_224;

    private static final long MAX_32_BIT_SEQUENCE = 0xffff_ffffL;
    private static final String SPI = "0x80000001";
    private static final String OUT = "{spi: 0x1001, keyFile: /etc/dunlin/out.key}";
    private static final String IN = "{spi: " + SPI + ", keyFile: /etc/dunlin/in.key}";

    private AssociationReader() {}

    /**
     * Reads the security associations and their key files.
     *
     * @param random the source of initial IVs, so that a key reused after a restart does not repeat an IV
     */
    static SecurityAssociations read(MappingReader top, LongSupplier random, PathResolver files) {
        var outbound = new ArrayList<Outbound>();
        var inbound = new ArrayList<Inbound>();
        for (var from : top.mappings(
                "associations",
                "{peer: 192.168.39.2, out: " + OUT + ", in: " + IN + "}",
                "peer",
                "port",
                "out",
                "in")) {
            var peer = from.required("peer", "192.168.39.2", IpAddress::parse);
            int port = from.integer("port", 4500, 0);
            var out = from.mapping("out", OUT, "spi", "keyFile", "extended", "first", "packets");
            var in = from.mapping("in", IN, "spi", "keyFile", "extended", "first");
            try {
                outbound.add(new Outbound(peer, port, outbound(out, random, files)));
                inbound.add(new Inbound(peer, inbound(in, files)));
            } catch (IllegalArgumentException e) {
                throw new BadInput(from.location() + e.getMessage(), e);
            }
        }
        return BadInput.validated(top.location() + "associations: ", () -> new SecurityAssociations(outbound, inbound));
    }

    private static OutboundSa outbound(MappingReader from, LongSupplier random, PathResolver files) {
        boolean extended = isExtended(from);
        long first = first(from);
        long last = extended ? Long.MAX_VALUE : MAX_32_BIT_SEQUENCE;
        long packets = from.optional("packets", "4294967295", text -> number(text, "number of packets"))
                // if the first sequence number is out of range, the OutboundSa constructor rejects it
                .orElse(Math.max(last - first + 1, 1));
        var spi = from.required("spi", "0x1001", AssociationReader::spi);
        var key = from.required("keyFile", "/etc/dunlin/out.key", file -> SaKeyFile.read(files.secret(file)));
        return new OutboundSa(spi, key, extended, first, packets, random.getAsLong());
    }

    private static InboundSa inbound(MappingReader from, PathResolver files) {
        var spi = from.required("spi", SPI, AssociationReader::spi);
        var key = from.required("keyFile", "/etc/dunlin/in.key", file -> SaKeyFile.read(files.secret(file)));
        return new InboundSa(spi, key, isExtended(from), false, first(from), REPLAY_WINDOW);
    }

    private static boolean isExtended(MappingReader from) {
        return from.flag("extended", true);
    }

    private static Spi spi(String text) {
        long value;
        try {
            value = Long.decode(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text) + "\" is not a valid SPI: expected a number such as " + SPI, e);
        }
        if (value < 0 || value > 0xffff_ffffL) {
            throw new IllegalArgumentException("invalid SPI " + Excerpt.of(text) + ": expected 256 to 4294967295");
        }
        return new Spi((int) value);
    }

    private static long first(MappingReader from) {
        return from.optional("first", "4294967296", text -> number(text, "sequence number"))
                .orElse(1L);
    }

    private static long number(String text, String what) {
        try {
            return Long.decode(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "\"" + Excerpt.of(text) + "\" is not a valid " + what + " (e.g. 4294967295)", e);
        }
    }
}
