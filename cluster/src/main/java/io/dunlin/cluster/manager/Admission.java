package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Seat;
import java.util.List;
import java.util.Optional;

/** The response to a join or to a certificate renewal. */
final class Admission {
    final byte[] certificate;
    final List<String> roots;

    /** The addresses of the managers, encoded by {@link AddressBook}. */
    final byte[] managers;

    final Optional<Managing> managing;

    /** The additional data that a manager receives. */
    static final class Managing {
        /** The root CA including its private key, in PEM format, which the manager stores. */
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
