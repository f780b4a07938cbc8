package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.AddScopedNode;
import io.dunlin.cluster.state.Command.AddStatefulScopedNode;
import io.dunlin.cluster.state.Command.AddTemporaryNode;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.BindKey;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.CreateToken;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.HoldsRoot;
import io.dunlin.cluster.state.Command.InitSwarm;
import io.dunlin.cluster.state.Command.MoveToToken;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ProposeRoot;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveRoot;
import io.dunlin.cluster.state.Command.RemoveSecret;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.RemoveTemporaryNode;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.ReportCapacity;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.RequireVerified;
import io.dunlin.cluster.state.Command.RetireKeys;
import io.dunlin.cluster.state.Command.RevokeToken;
import io.dunlin.cluster.state.Command.RotateRoot;
import io.dunlin.cluster.state.Command.RotateToken;
import io.dunlin.cluster.state.Command.ScheduleKeys;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Command.SetCertificateValidity;
import io.dunlin.cluster.state.Command.SetHeartbeat;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.SetNode;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.UpdateNode;
import io.dunlin.cluster.state.Command.UpdateSecret;
import io.dunlin.cluster.state.Command.UpdateService;

/**
 * Encodes and decodes cluster state commands. A command is encoded as a type number, followed by its record components
 * in order. Existing type numbers must never change; new ones are appended. A command that has
 * {@link CommandExtensions} is preceded by the type number {@value #EXTENDED}, and followed by the extensions.
 */
final class CommandFormat {
    private static final int EXTENDED = 32;

    private CommandFormat() {}

    static void write(ByteWriter out, Command command) {
        if (command.hasExtensions()) {
            writeBase(out.int32(EXTENDED), command);
            CommandExtensions.write(out, command);
        } else {
            writeBase(out, command);
        }
    }

    private static void writeBase(ByteWriter out, Command command) {
        switch (command) {
            case InitSwarm(var swarm, var manager, var root, var pools, int dataPathPort) -> {
                out.int32(1).string(swarm);
                manager.write(out);
                IpamFormat.write(out.string(root), pools);
                out.int32(dataPathPort);
            }
            case AddNode(var node, var replaced) -> {
                node.write(out.int32(2));
                out.string(replaced);
            }
            case SetRole(var node, var role) -> out.int32(3).string(node).constant(role);
            case SetNode(var node, var availability, var labels) ->
                out.int32(4).string(node).constant(availability).stringMap(labels);
            case SetLevel(var node, int level) -> out.int32(5).string(node).int32(level);
            case RemoveNode(var node, boolean isForced) ->
                out.int32(6).string(node).bool(isForced);
            case RotateToken(var role) -> out.int32(7).constant(role);
            case AddRoot(var root) -> out.int32(8).string(root);
            case RemoveRoot(var root) -> out.int32(9).string(root);
            case CreateNetwork(var network) -> network.write(out.int32(10));
            case RemoveNetwork(var network, boolean isForced) ->
                out.int32(11).string(network).bool(isForced);
            case Attach(var network, var node, var endpoint, var wanted) ->
                out.int32(12).string(network).string(node).string(endpoint).list(wanted, ByteWriter::address);
            case Detach(var network, var node, var endpoint) ->
                out.int32(13).string(network).string(node).string(endpoint);
            case CreateService(var service) -> service.write(out.int32(14));
            case UpdateService(var service, var ports, var settings, String _, boolean _) ->
                out.int32(15).string(service).list(ports, PublishedPort::write).stringMap(settings);
            case RemoveService(var service) -> out.int32(16).string(service);
            case ScheduleKeys(long dueMillis) -> out.int32(17).int64(dueMillis);
            case RaiseLevel(int level) -> out.int32(18).int32(level);
            case ReplaceRoot(var root, var sealedKey) ->
                out.int32(19).string(root).string(sealedKey);
            case Certified(var node) -> out.int32(20).string(node);
            case SetCertificateValidity(long seconds) -> out.int32(21).int64(seconds);
            case ReportCapacity(var node, var capacity) ->
                capacity.write(out.int32(22).string(node));
            case PlanTasks(int after, var started, var stopped, var _, var _) ->
                out.int32(23)
                        .int32(after)
                        .list(started, (each, task) -> task.write(each))
                        .list(stopped, ByteWriter::string);
            case ReportTasks(var node, var reports) ->
                out.int32(24).string(node).list(reports, TaskReport::write);
            case SealSecretsKey(var id, var byRoot) -> out.int32(25).string(id).stringMap(byRoot);
            case CreateSecret(var secret) -> secret.write(out.int32(26));
            case RemoveSecret(var name) -> out.int32(27).string(name);
            case ProposeRoot(var root) -> out.int32(28).string(root);
            case HoldsRoot(var node, var root, boolean isTrusted) ->
                out.int32(29).string(node).string(root).bool(isTrusted);
            case RotateRoot(var root, var replacedKey, var key) ->
                out.int32(30).string(root).string(replacedKey).string(key.id()).stringMap(key.byRoot());
            case BindKey(var node, var presented, var key) ->
                out.int32(31).string(node).string(presented).string(key);
            case UpdateNode(var node, long expected, var role, var availability, var labels) ->
                out.int32(33)
                        .string(node)
                        .int64(expected)
                        .constant(role)
                        .constant(availability)
                        .stringMap(labels);
            case UpdateSecret(var id, long expected, var labels) ->
                out.int32(34).string(id).int64(expected).stringMap(labels);
            case AddTemporaryNode(var node) -> node.write(out.int32(35));
            case RemoveTemporaryNode(var node) -> out.int32(36).string(node);
            case RetireKeys _ -> out.int32(37);
            case CreateToken(var token) when token.names().isEmpty() -> token.write(out.int32(38));
            case AddScopedNode(var node, var token) -> {
                node.write(out.int32(39));
                out.string(token);
            }
            case RevokeToken(var token) -> out.int32(40).string(token);
            case RequireVerified _ -> out.int32(41);
            case SetHeartbeat(var period) -> out.int32(42).int64(period.toNanos());
            case CreateToken(var token) -> {
                token.write(out.int32(43));
                token.names().write(out);
            }
            case AddStatefulScopedNode(var node, var token) -> {
                node.write(out.int32(44));
                out.string(token);
            }
            case MoveToToken(var node, var token) -> out.int32(45).string(node).string(token);
        }
    }

    static Command read(ByteReader in) {
        int kind = in.int32();
        return kind == EXTENDED ? CommandExtensions.read(in, readBase(in, in.int32())) : readBase(in, kind);
    }

    private static Command readBase(ByteReader in, int kind) {
        return switch (kind) {
            case 1 ->
                new InitSwarm(in.string(), NodeEntry.read(in), in.string(), IpamFormat.readConfig(in), in.int32());
            case 2 -> new AddNode(NodeEntry.read(in), in.string());
            case 3 -> new SetRole(in.string(), in.constant(Role.class));
            case 4 -> new SetNode(in.string(), in.constant(Availability.class), in.stringMap());
            case 5 -> new SetLevel(in.string(), in.int32());
            case 6 -> new RemoveNode(in.string(), in.bool());
            case 7 -> new RotateToken(in.constant(Role.class));
            case 8 -> new AddRoot(in.string());
            case 9 -> new RemoveRoot(in.string());
            case 10 -> new CreateNetwork(NetworkEntry.read(in));
            case 11 -> new RemoveNetwork(in.string(), in.bool());
            case 12 -> new Attach(in.string(), in.string(), in.string(), in.list(ByteReader::address));
            case 13 -> new Detach(in.string(), in.string(), in.string());
            case 14 -> new CreateService(ServiceEntry.read(in));
            case 15 -> new UpdateService(in.string(), in.list(PublishedPort::read), in.stringMap());
            case 16 -> new RemoveService(in.string());
            case 17 -> new ScheduleKeys(in.int64());
            case 18 -> new RaiseLevel(in.int32());
            case 19 -> new ReplaceRoot(in.string(), in.string());
            case 20 -> new Certified(in.string());
            case 21 -> new SetCertificateValidity(in.int64());
            case 22 -> new ReportCapacity(in.string(), NodeCapacity.read(in));
            case 23 -> new PlanTasks(in.int32(), in.list(TaskEntry::read), in.list(ByteReader::string));
            case 24 -> new ReportTasks(in.string(), in.list(TaskReport::read));
            case 25 -> new SealSecretsKey(in.string(), in.stringMap());
            case 26 -> new CreateSecret(SecretEntry.read(in));
            case 27 -> new RemoveSecret(in.string());
            case 28 -> new ProposeRoot(in.string());
            case 29 -> new HoldsRoot(in.string(), in.string(), in.bool());
            case 30 -> new RotateRoot(in.string(), in.string(), new SealSecretsKey(in.string(), in.stringMap()));
            case 31 -> new BindKey(in.string(), in.string(), in.string());
            case 33 ->
                new UpdateNode(
                        in.string(),
                        in.int64(),
                        in.constant(Role.class),
                        in.constant(Availability.class),
                        in.stringMap());
            case 34 -> new UpdateSecret(in.string(), in.int64(), in.stringMap());
            case 35 -> new AddTemporaryNode(NodeEntry.read(in));
            case 36 -> new RemoveTemporaryNode(in.string());
            case 37 -> new RetireKeys();
            case 38 -> new CreateToken(TokenEntry.read(in));
            case 39 -> new AddScopedNode(NodeEntry.read(in), in.string());
            case 40 -> new RevokeToken(in.string());
            case 41 -> new RequireVerified();
            case 42 -> new SetHeartbeat(Heartbeat.read(in));
            case 43 -> {
                TokenEntry token = TokenEntry.read(in).withNames(NamePatterns.read(in));
                if (token.names().isEmpty()) { // Each command has exactly one encoding.
                    throw new MalformedBytesException("the token is marked as reserving names, but has none");
                }
                yield new CreateToken(token);
            }
            case 44 -> new AddStatefulScopedNode(NodeEntry.read(in), in.string());
            case 45 -> new MoveToToken(in.string(), in.string());
            default -> throw new MalformedBytesException("unknown command type " + kind);
        };
    }
}
