package io.dunlin.agent.patch;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import io.dunlin.vxlan.wire.IpAddress;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.List;

/** Creates a {@link NetworkInterface} that the kernel does not have. The JDK creates its own only in native code. */
final class InterfaceFactory {
    private final Constructor<NetworkInterface> newInterface;
    private final Field displayName;
    private final Field bindings;
    private final Field children;
    private final Constructor<InterfaceAddress> newBinding;
    private final Field address;
    private final Field prefixLength;
    private final Field broadcast;

    InterfaceFactory(JavaBase javaBase) {
        newInterface = javaBase.constructor(NetworkInterface.class, String.class, int.class, InetAddress[].class);
        displayName = javaBase.field(NetworkInterface.class, "displayName", String.class);
        bindings = javaBase.field(NetworkInterface.class, "bindings", InterfaceAddress[].class);
        children = javaBase.field(NetworkInterface.class, "childs", NetworkInterface[].class);
        newBinding = javaBase.constructor(InterfaceAddress.class);
        address = javaBase.field(InterfaceAddress.class, "address", InetAddress.class);
        prefixLength = javaBase.field(InterfaceAddress.class, "maskLength", short.class);
        broadcast = javaBase.field(InterfaceAddress.class, "broadcast", Inet4Address.class);
    }

    NetworkInterface create(String name, int index, List<Overlay.Address> addresses, boolean hasBroadcast) {
        InetAddress[] plain = new InetAddress[addresses.size()];
        InterfaceAddress[] withPrefixes = new InterfaceAddress[addresses.size()];
        try {
            for (int i = 0; i < plain.length; i++) {
                plain[i] = addresses.get(i).address();
                withPrefixes[i] = newBinding.newInstance();
                address.set(withPrefixes[i], plain[i]);
                prefixLength.set(withPrefixes[i], (short) addresses.get(i).prefixLength());
                if (hasBroadcast && plain[i] instanceof Inet4Address) {
                    broadcast.set(withPrefixes[i], broadcastOf(addresses.get(i)));
                }
            }
            NetworkInterface created = newInterface.newInstance(name, index, plain);
            displayName.set(created, name);
            bindings.set(created, withPrefixes);
            children.set(created, new NetworkInterface[0]);
            return created;
        } catch (ReflectiveOperationException e) {
            throw new UnsupportedJdkException("a NetworkInterface cannot be created (" + e + ")", e);
        }
    }

    private static InetAddress broadcastOf(Overlay.Address own) {
        int hostBits = (int) (0xffff_ffffL >>> own.prefixLength());
        return IpAddress.ofIpv4(IpAddress.of(own.address()).lowInt() | hostBits).toInetAddress();
    }
}
