package io.dunlin.common.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Windows access control list (ACL) that admits only the owner of the files that this process creates. */
record OwnerAcl(List<AclEntry> value) implements FileAttribute<List<AclEntry>> {
    private static volatile @Nullable UserPrincipal knownOwner;

    static OwnerAcl ofFile() throws IOException {
        return of();
    }

    static OwnerAcl ofDirectory() throws IOException {
        return of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }

    private static OwnerAcl of(AclEntryFlag... flags) throws IOException {
        return new OwnerAcl(List.of(AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(owner())
                .setPermissions(AclEntryPermission.values())
                .setFlags(flags)
                .build()));
    }

    /** Reads the owner from a new file, because {@code user.name} has no domain, and the application may set it. */
    private static UserPrincipal owner() throws IOException {
        UserPrincipal owner = knownOwner;
        if (owner == null) {
            Path probe = Files.createTempFile("dunlin", null);
            try {
                owner = Files.getOwner(probe);
            } finally {
                Files.delete(probe);
            }
            knownOwner = owner;
        }
        return owner;
    }

    @Override
    public String name() {
        return "acl:acl";
    }

    /** Replaces the list of a new file, to which Windows may have added the inheritable entries of its directory. */
    void applyTo(Path file) throws IOException {
        Files.setAttribute(file, name(), value);
    }
}
