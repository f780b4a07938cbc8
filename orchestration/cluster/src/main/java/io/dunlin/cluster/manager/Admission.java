package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.RaftIdentity;
import java.util.List;
import java.util.Optional;

/**
 * A manager's response to a join request or a certificate renewal request.
 *
 * @param managers the addresses of the managers, encoded by {@link AddressBook}
 */
@SuppressWarnings("ArrayRecordComponent") // Admissions are never compared.
record Admission(byte[] certificate, List<String> roots, byte[] managers, Optional<ManagerData> managerData) {
    /** What only a node with the manager role is sent. A record's {@code toString} would reveal the key. */
    static final class ManagerData {
        /** The root CA certificate and private key, in PEM format, for the new manager to store. */
        final String root;

        final RaftIdentity identity;

        ManagerData(String root, RaftIdentity identity) {
            this.root = root;
            this.identity = identity;
        }
    }

    byte[] toBytes() {
        var out = new ByteWriter()
                .byteArray(certificate)
                .list(roots, ByteWriter::string)
                .byteArray(managers)
                .bool(managerData.isPresent());
        managerData.ifPresent(each -> each.identity.write(out.string(each.root)));
        return out.toBytes();
    }

    static Admission read(ByteReader in) {
        var admission = new Admission(
                in.byteArray(),
                in.list(ByteReader::string),
                in.byteArray(),
                in.bool() ? Optional.of(new ManagerData(in.string(), RaftIdentity.read(in))) : Optional.empty());
        in.requireEnd();
        return admission;
    }
}
