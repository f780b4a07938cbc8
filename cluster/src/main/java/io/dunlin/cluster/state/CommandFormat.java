package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytes;
import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddRoot;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.BindKey;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.CreateSecret;
import io.dunlin.cluster.state.Command.CreateService;
import io.dunlin.cluster.state.Command.Detach;
import io.dunlin.cluster.state.Command.Found;
import io.dunlin.cluster.state.Command.HoldsRoot;
import io.dunlin.cluster.state.Command.OfferTasks;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.cluster.state.Command.ProposeRoot;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.RemoveNetwork;
import io.dunlin.cluster.state.Command.RemoveNode;
import io.dunlin.cluster.state.Command.RemoveRoot;
import io.dunlin.cluster.state.Command.RemoveSecret;
import io.dunlin.cluster.state.Command.RemoveService;
import io.dunlin.cluster.state.Command.ReplaceRoot;
import io.dunlin.cluster.state.Command.ReportTasks;
import io.dunlin.cluster.state.Command.RotateRoot;
import io.dunlin.cluster.state.Command.ScheduleKeys;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.cluster.state.Command.SetCertificateLife;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.cluster.state.Command.SetNode;
import io.dunlin.cluster.state.Command.SetRole;
import io.dunlin.cluster.state.Command.TurnToken;
import io.dunlin.cluster.state.Command.UpdateService;

/**
 * Encodes and decodes commands: a type number, followed by the record's components in order. Type numbers may only be
 * appended.
 */
final class CommandFormat {
    private CommandFormat() {}

    static void write(ByteWriter out, Command command) {
        switch (command) {
            case Found(var swarm, var manager, var root, var pools, int dataPathPort) -> {
                out.small(1).text(swarm);
                manager.write(out);
                Plans.write(out.text(root), pools);
                out.small(dataPathPort);
            }
            case AddNode(var node, var replaced) -> {
                node.write(out.small(2));
                out.text(replaced);
            }
            case SetRole(var node, var role) -> out.small(3).text(node).constant(role);
            case SetNode(var node, var availability, var labels) ->
                out.small(4).text(node).constant(availability).texts(labels);
            case SetLevel(var node, int level) -> out.small(5).text(node).small(level);
            case RemoveNode(var node, boolean isForced) ->
                out.small(6).text(node).flag(isForced);
            case TurnToken(var role) -> out.small(7).constant(role);
            case AddRoot(var root) -> out.small(8).text(root);
            case RemoveRoot(var root) -> out.small(9).text(root);
            case CreateNetwork(var network) -> network.write(out.small(10));
            case RemoveNetwork(var network, boolean isForced) ->
                out.small(11).text(network).flag(isForced);
            case Attach(var network, var node, var endpoint, var wanted) ->
                out.small(12).text(network).text(node).text(endpoint).all(wanted, ByteWriter::address);
            case Detach(var network, var node, var endpoint) ->
                out.small(13).text(network).text(node).text(endpoint);
            case CreateService(var service) -> service.write(out.small(14));
            case UpdateService(var service, var ports, var settings) ->
                out.small(15).text(service).all(ports, PublishedPort::write).texts(settings);
            case RemoveService(var service) -> out.small(16).text(service);
            case ScheduleKeys(long dueMillis) -> out.small(17).number(dueMillis);
            case RaiseLevel(int level) -> out.small(18).small(level);
            case ReplaceRoot(var root, var sealedKey) ->
                out.small(19).text(root).text(sealedKey);
            case Certified(var node) -> out.small(20).text(node);
            case SetCertificateLife(long seconds) -> out.small(21).number(seconds);
            case OfferTasks(var node, var means) -> means.write(out.small(22).text(node));
            case PlanTasks(int after, var begun, var ended) ->
                out.small(23)
                        .small(after)
                        .all(begun, (each, task) -> task.write(each))
                        .all(ended, ByteWriter::text);
            case ReportTasks(var node, var reports) -> out.small(24).text(node).all(reports, TaskReport::write);
            case SealSecretsKey(var id, var byRoot) -> out.small(25).text(id).texts(byRoot);
            case CreateSecret(var secret) -> secret.write(out.small(26));
            case RemoveSecret(var name) -> out.small(27).text(name);
            case ProposeRoot(var root) -> out.small(28).text(root);
            case HoldsRoot(var node, var root, boolean isTrusted) ->
                out.small(29).text(node).text(root).flag(isTrusted);
            case RotateRoot(var root, var replacedKey, var key) ->
                out.small(30).text(root).text(replacedKey).text(key.id()).texts(key.byRoot());
            case BindKey(var node, var shown, var key) ->
                out.small(31).text(node).text(shown).text(key);
        }
    }

    static Command read(ByteReader in) {
        int kind = in.small();
        return switch (kind) {
            case 1 -> new Found(in.text(), NodeEntry.read(in), in.text(), Plans.readConfig(in), in.small());
            case 2 -> new AddNode(NodeEntry.read(in), in.text());
            case 3 -> new SetRole(in.text(), in.constant(Role.class));
            case 4 -> new SetNode(in.text(), in.constant(Availability.class), in.texts());
            case 5 -> new SetLevel(in.text(), in.small());
            case 6 -> new RemoveNode(in.text(), in.flag());
            case 7 -> new TurnToken(in.constant(Role.class));
            case 8 -> new AddRoot(in.text());
            case 9 -> new RemoveRoot(in.text());
            case 10 -> new CreateNetwork(NetworkEntry.read(in));
            case 11 -> new RemoveNetwork(in.text(), in.flag());
            case 12 -> new Attach(in.text(), in.text(), in.text(), in.all(ByteReader::address));
            case 13 -> new Detach(in.text(), in.text(), in.text());
            case 14 -> new CreateService(ServiceEntry.read(in));
            case 15 -> new UpdateService(in.text(), in.all(PublishedPort::read), in.texts());
            case 16 -> new RemoveService(in.text());
            case 17 -> new ScheduleKeys(in.number());
            case 18 -> new RaiseLevel(in.small());
            case 19 -> new ReplaceRoot(in.text(), in.text());
            case 20 -> new Certified(in.text());
            case 21 -> new SetCertificateLife(in.number());
            case 22 -> new OfferTasks(in.text(), TaskMeans.read(in));
            case 23 -> new PlanTasks(in.small(), in.all(TaskEntry::read), in.all(ByteReader::text));
            case 24 -> new ReportTasks(in.text(), in.all(TaskReport::read));
            case 25 -> new SealSecretsKey(in.text(), in.texts());
            case 26 -> new CreateSecret(SecretEntry.read(in));
            case 27 -> new RemoveSecret(in.text());
            case 28 -> new ProposeRoot(in.text());
            case 29 -> new HoldsRoot(in.text(), in.text(), in.flag());
            case 30 -> new RotateRoot(in.text(), in.text(), new SealSecretsKey(in.text(), in.texts()));
            case 31 -> new BindKey(in.text(), in.text(), in.text());
            default -> throw new MalformedBytes("unknown command type " + kind);
        };
    }
}
