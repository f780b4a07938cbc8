package io.dunlin.node.state.addresses;

import io.dunlin.ipam.IpamConfig;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The scripts of the {@link Scenario}s whose timing chance rarely finds. */
final class Races {
    private Races() {}

    /** Starts hosts that have opened a network of the given size, without takeovers and without a quarantine. */
    private static List<SimulatedHost> open(World world, int size, int prefix) {
        world.allowsTakeovers = false;
        world.pools = IpamConfig.of().pool("10.0.0.0/24", prefix).quarantine(Duration.ZERO);
        List<SimulatedHost> hosts = Scenario.cluster(world, size);
        for (SimulatedHost host : hosts) {
            host.open("a");
            world.run(2);
        }
        return hosts;
    }

    private static void attachMany(SimulatedHost host) {
        IntStream.range(0, 13).forEach(_ -> host.attach("a"));
    }

    private static void isolate(World world, SimulatedHost host) {
        world.split(world.hosts.keySet(), name -> name.equals(host.name) ? 0 : 1);
    }

    /** Makes a host claim its whole subnet, as after answers that have missed a transfer. Safety must not depend on a good choice. */
    private static void forceClaim(SimulatedHost host) {
        Allocator allocator = host.protocol.subnets().all().iterator().next();
        var round = new Round<AddressMessage.Addresses>(host.protocol.context(), _ -> true);
        allocator.propose(new Allocator.Proposal(
                round, AddressSet.allocatable(allocator.id().range()), null, null));
        allocator.step();
    }

    /** While g claims the only address, it passes from a, which has not answered yet, to c, which has, and may have restarted. */
    static void overtakenClaim(World world) {
        List<SimulatedHost> hosts = open(world, 3, 30);
        SimulatedHost a = hosts.get(0);
        SimulatedHost g = hosts.get(1);
        world.jams.add(List.of(g.name, a.name));
        forceClaim(g);
        world.run(0.05);
        world.jams.add(List.of(g.name, "h2"));
        if (world.random.nextBoolean()) {
            world.kill("h2");
            world.restart("h2", true).open("a");
            world.run(1.5);
        }
        SimulatedHost c = world.host("h2");
        c.gossip.declareDead(g.name);
        String job = c.attach("a");
        world.run(0.05);
        c.detach("a", job);
        world.run(1.5);
        world.jams.remove(List.of(g.name, a.name));
        world.run(3);
        world.jams.clear();
        c.attach("a");
        world.run(10);
    }

    /** A host crashes just after it has transferred addresses, and returns while it is cut off. */
    static void crashAfterTransfer(World world) {
        SimulatedHost donor = open(world, 1, 28).getFirst();
        SimulatedHost recipient = world.start("new", List.of(donor.name));
        world.run(6);
        attachMany(recipient);
        world.run(0.05);
        isolate(world, donor);
        world.kill(donor.name);
        attachMany(world.restart(donor.name, true));
        world.run(20);
    }

    /** A service's first host removes it, and is cut off before it hears that a second one has declared it. */
    static void serviceOutlivesItsFirstHost(World world) {
        List<SimulatedHost> hosts = open(world, 2, 28);
        hosts.get(0).attach("a", "vip:web");
        world.run(2);
        hosts.get(1).attach("a", "vip:web");
        world.run(0.01);
        isolate(world, hosts.get(0));
        hosts.get(0).detach("a", "vip:web");
        attachMany(hosts.get(0));
        world.run(20);
    }

    /** While a's answer about a service is on its way to b, a removes the service, and c claims its virtual IP. */
    static void staleVirtualIp(World world) {
        List<SimulatedHost> hosts = open(world, 3, 28);
        SimulatedHost a = hosts.get(0);
        a.attach("a", "vip:web");
        world.run(2);
        hosts.get(1).close("a"); // This makes it forget a's proposal.
        hosts.get(1).open("a");
        world.run(2);
        world.delays.put(List.of(a.name, "h1"), 1.3);
        hosts.get(1).attach("a", "vip:web");
        world.run(0.01);
        a.detach("a", "vip:web");
        world.run(1.1);
        forceClaim(hosts.get(2));
        attachMany(hosts.get(2));
        world.run(10);
    }

    /** Starts two hosts in a /24, and partitions them until the first has taken over a part of the second one's share. */
    private static List<SimulatedHost> takeOver(World world) {
        List<SimulatedHost> hosts = Scenario.cluster(world, 2);
        hosts.forEach(host -> host.attach("a"));
        world.run(5);
        isolate(world, hosts.get(1));
        IntStream.range(0, 150).forEach(_ -> hosts.get(0).attach("a"));
        world.run(100);
        return hosts;
    }

    /** One side of a partition takes over the other's share. Nobody attaches after they have met. */
    static void quietReturn(World world) {
        takeOver(world);
        world.heal();
        world.run(5);
        world.referee.checkContact();
    }

    /** Addresses that were taken over are on their way to a third host while that checks its share with their returning owner. */
    static void transferOutlastsCheck(World world) {
        List<SimulatedHost> hosts = takeOver(world);
        SimulatedHost donor = hosts.get(0);
        SimulatedHost owner = hosts.get(1);
        SimulatedHost recipient = world.start("new", List.of(donor.name));
        isolate(world, owner);
        world.run(10);
        world.delays.put(List.of(donor.name, recipient.name), 2.5);
        Share share = donor.protocol.subnets().all().iterator().next().share();
        AddressSet before = share.owned();
        recipient.open("a");
        for (int i = 0; i < 1000 && share.owned().equals(before); i++) {
            world.run(0.01);
        }
        world.heal();
        world.run(3);
        attachAll(world, List.of(recipient, owner));
    }

    /** After a takeover, two hosts check their shares, crash before their next periodic write, and return apart. */
    static void crashAfterCheck(World world) {
        crashAfterMeeting(world, takeOver(world));
    }

    /** The same happens to a host that has just abandoned its share, because it has found an older cluster. */
    static void crashAfterMerge(World world) {
        world.referee.allowsForgetting = true;
        List<SimulatedHost> hosts = Scenario.cluster(world, 2);
        hosts.get(1).attach("a");
        world.run(2);
        isolate(world, hosts.get(0));
        world.kill("h0");
        SimulatedHost again = world.restart("h0", false);
        again.attach("a");
        world.run(10);
        crashAfterMeeting(world, List.of(again, hosts.get(1)));
    }

    private static void crashAfterMeeting(World world, List<SimulatedHost> hosts) {
        world.heal();
        world.run(1.5);
        isolate(world, hosts.getFirst());
        hosts.forEach(host -> world.kill(host.name));
        List<SimulatedHost> restarted =
                hosts.stream().map(host -> world.restart(host.name, true)).toList();
        attachAll(world, restarted);
    }

    /** Lets hosts use up their shares of a /24 at the same instant, and stops before any of them may take over more. */
    private static void attachAll(World world, List<SimulatedHost> hosts) {
        hosts.forEach(host -> IntStream.range(0, 253).forEach(_ -> host.attach("a")));
        world.run(8);
    }

    /** A host is reclaimed, and returns without its state, but with a device whose address another host has allocated. */
    static void deviceReturnsLate(World world) {
        List<SimulatedHost> hosts = open(world, 2, 28);
        hosts.get(1).attach("a");
        world.run(2);
        world.kill("h1");
        world.run(10);
        hosts.get(0).protocol.reclaim("h1");
        attachMany(hosts.get(0));
        world.run(10);
        world.restart("h1", false);
        world.run(10);
    }
}
