package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.PeerRoute.Kind;

/** Two nodes behind their own NATs, which share two home nodes. */
final class Sites {
    final SimulatedNode m0;
    final SimulatedNode m1;
    final SimulatedNat natA;
    final SimulatedNat natB;
    final SimulatedNode a;
    final SimulatedNode b;

    Sites(SimulatedInternet net, SimulatedNat.Type type) {
        m0 = net.reachable("m0");
        m1 = net.reachable("m1");
        natA = net.nat(type);
        natB = net.nat(type);
        a = net.behind("a", natA).withHomes(m0, m1);
        b = net.behind("b", natB).withHomes(m0, m1);
        net.gossip();
    }

    /** Starts traffic between the two nodes, and checks their path after about two seconds. */
    Conversation talk(SimulatedInternet net, Kind expected) {
        var talk = new Conversation(net, a, b);
        net.pass(net.random.nextInt(2000, 2500));
        talk.assertBothUse(expected);
        return talk;
    }
}
