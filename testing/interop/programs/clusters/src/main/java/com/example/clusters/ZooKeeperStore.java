package com.example.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Records as persistent znodes. */
final class ZooKeeperStore implements Store {
    private static final int CLIENT_PORT = 2181;
    private static final int TIMEOUT_MILLIS = 12_000;

    private final List<String> members;
    private ZooKeeper session;

    ZooKeeperStore(List<String> members) {
        this.members = members;
    }

    private static ZooKeeper connect(List<String> servers) throws IOException {
        return new ZooKeeper(String.join(",", servers), TIMEOUT_MILLIS, event -> {});
    }

    @Override
    public void write(int number, String value) throws IOException, KeeperException, InterruptedException {
        // An application must replace a session that has expired.
        if (session == null || !session.getState().isAlive()) {
            session = connect(members);
        }
        session.create("/record-" + number, value.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Override
    public Map<Integer, String> readFrom(String member) throws IOException, KeeperException, InterruptedException {
        var records = new HashMap<Integer, String>();
        // Creating a session is a write, so the member has applied all earlier writes when it answers.
        try (ZooKeeper reader = connect(List.of(member))) {
            for (String child : reader.getChildren("/", false)) {
                if (child.startsWith("record-")) {
                    records.put(
                            Integer.valueOf(child.substring("record-".length())),
                            new String(reader.getData("/" + child, false, null), UTF_8));
                }
            }
        }
        return records;
    }

    @Override
    public String leader() throws IOException {
        for (String member : members) {
            if ("leader".equals(monitor(member).get("zk_server_state"))) {
                return member;
            }
        }
        throw new IOException("there is no leader");
    }

    @Override
    public boolean isComplete() throws IOException {
        for (String member : members) {
            if (!monitor(member).containsKey("zk_server_state")) {
                return false;
            }
        }
        return String.valueOf(members.size() - 1).equals(monitor(leader()).get("zk_synced_followers"));
    }

    /** Returns the output of the command {@code mntr}, which has no state while a member is not serving. */
    private static Properties monitor(String member) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(member, CLIENT_PORT), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("mntr".getBytes(UTF_8));
            var values = new Properties();
            values.load(socket.getInputStream());
            return values;
        }
    }
}
