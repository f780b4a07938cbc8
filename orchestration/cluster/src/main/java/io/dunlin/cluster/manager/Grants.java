package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Scope;
import io.dunlin.ipam.Address;
import java.util.List;
import java.util.Optional;

/**
 * The identities that the managers have granted to one node in one network (docs/adr/0039).
 *
 * @param ingress the addresses of the node's ingress endpoint
 * @param scope the scope of the node's token, if it has joined with a scoped one
 */
public record Grants(List<Task> tasks, List<Address> ingress, Optional<Scope> scope) {
    public Grants {
        tasks = List.copyOf(tasks);
        ingress = List.copyOf(ingress);
    }

    /**
     * A task on the node.
     *
     * @param name the name of the task, and thus of its endpoint
     * @param service the name of its service
     * @param addresses its addresses. They are empty for a container whose node has not reported them yet, because Docker
     *     takes addresses before it says for which container. Such a task may use any address of its node that belongs to
     *     no other task
     * @param aliases its further DNS names: the name that Docker would give it, and its host name if it has one
     */
    public record Task(String name, String service, List<Address> addresses, List<String> aliases) {
        public Task {
            addresses = List.copyOf(addresses);
            aliases = List.copyOf(aliases);
        }

        private static void write(ByteWriter out, Task task) {
            out.string(task.name)
                    .string(task.service)
                    .list(task.addresses, ByteWriter::address)
                    .list(task.aliases, ByteWriter::string);
        }

        private static Task read(ByteReader in) {
            return new Task(in.string(), in.string(), in.list(ByteReader::address), in.list(ByteReader::string));
        }
    }

    void write(ByteWriter out) {
        out.list(tasks, Task::write).list(ingress, ByteWriter::address).bool(scope.isPresent());
        scope.ifPresent(each -> each.write(out));
        out.bool(true); // Unused, but part of the stored format.
    }

    static Grants read(ByteReader in) {
        var grants = new Grants(
                in.list(Task::read),
                in.list(ByteReader::address),
                in.bool() ? Optional.of(Scope.read(in)) : Optional.empty());
        var _ = in.bool();
        return grants;
    }
}
