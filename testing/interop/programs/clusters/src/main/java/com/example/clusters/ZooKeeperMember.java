package com.example.clusters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** A server of a ZooKeeper ensemble. Arguments: {@code NAME MEMBER...} */
public final class ZooKeeperMember {
    private ZooKeeperMember() {}

    public static void main(String[] arguments) throws IOException {
        String name = arguments[0];
        List<String> members = List.of(arguments).subList(1, arguments.length);
        Path data = Files.createDirectories(Path.of(name).toAbsolutePath());
        Files.writeString(data.resolve("myid"), String.valueOf(members.indexOf(name) + 1));
        var settings = new StringBuilder("""
                dataDir=%s
                clientPort=2181
                tickTime=1000
                initLimit=20
                syncLimit=5
                preAllocSize=1024
                admin.enableServer=false
                4lw.commands.whitelist=mntr
                """.formatted(data));
        members.forEach(
                member -> settings.append("server.%d=%s:2888:3888\n".formatted(members.indexOf(member) + 1, member)));
        Path file = Files.writeString(data.resolve("zoo.cfg"), settings);
        System.out.println("member started");
        QuorumPeerMain.main(new String[] {file.toString()});
    }
}
