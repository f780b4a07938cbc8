package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Seat;
import java.util.List;
import java.util.Optional;

/** What a node gets when it joins, or renews its certificate. */
final class Admission {
    final byte[] certificate;
    final List<String> roots;

    /** Addresses of the managers, as an {@link AddressBook} writes them. */
    final byte[] managers;

    final Optional<Managing> managing;

    /** What a manager gets beside it. */
    static final class Managing {
        /** With its key: as PEM, for the manager's files. */
        final String root;

        final Seat seat;

        Managing(String root, Seat seat) {
            this.root = root;
            this.seat = seat;
        }
    }

    Admission(byte[] certificate, List<String> roots, byte[] managers, Optional<Managing> managing) {
        this.certificate = certificate;
        this.roots = roots;
        this.managers = managers;
        this.managing = managing;
    }

    byte[] toBytes() {
        var out = new ByteWriter()
                .raw(certificate)
                .all(roots, ByteWriter::text)
                .raw(managers)
                .flag(managing.isPresent());
        managing.ifPresent(each -> each.seat.write(out.text(each.root)));
        return out.toBytes();
    }

    static Admission read(ByteReader in) {
        var admission = new Admission(
                in.raw(),
                in.all(ByteReader::text),
                in.raw(),
                in.flag() ? Optional.of(new Managing(in.text(), Seat.read(in))) : Optional.empty());
        in.end();
        return admission;
    }
}
