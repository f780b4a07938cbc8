package io.dunlin.agent.sockets;

import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.invoke.MethodType.methodType;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.ServerSocket;
import java.net.SocketImpl;

/**
 * Creates what the JDK calls platform socket implementations: its own, and the agent's.
 *
 * <p>The JDK recognizes them by an internal marker interface, without which a {@link ServerSocket} does not accept
 * connections. Source code cannot name that interface, so a subclass that only adds it is generated.
 */
final class PlatformSockets {
    private static final MethodType CONSTRUCTOR = methodType(void.class, SocketRouter.class, SocketDelegate.class);

    private final MethodHandle newJdkSocket;
    private final MethodHandle newRoutedSocket;
    private final MethodHandle newRoutedServerSocket;
    private final MethodHandle implOfServerSocket;
    private final ListenerSelectors selectors;

    PlatformSockets(JavaBase javaBase) {
        selectors = new ListenerSelectors(javaBase);
        Class<?> marker = javaBase.type("sun.net.PlatformSocketImpl");
        Class<?> jdkSocket = javaBase.type("sun.nio.ch.NioSocketImpl");
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        try {
            newJdkSocket = lookup.unreflectConstructor(javaBase.constructor(jdkSocket, boolean.class))
                    .asType(methodType(SocketImpl.class, boolean.class));
            implOfServerSocket = lookup.unreflectGetter(javaBase.field(ServerSocket.class, "impl", SocketImpl.class));
            newRoutedSocket = defineMarked(RoutedSocket.class, marker);
            newRoutedServerSocket = defineMarked(RoutedServerSocket.class, marker);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new UnsupportedJdkException("its platform socket implementation cannot be replaced (" + e + ")", e);
        }
    }

    /** Defines a subclass that implements the marker interface, and returns its constructor. */
    private static MethodHandle defineMarked(Class<? extends SocketImpl> parent, Class<?> marker)
            throws ReflectiveOperationException {
        ClassDesc superclass = ClassDesc.of(parent.getName());
        MethodTypeDesc constructor = CONSTRUCTOR.describeConstable().orElseThrow();
        byte[] classFile = ClassFile.of()
                .build(
                        superclass.nested("Platform"),
                        type -> type.withFlags(ClassFile.ACC_FINAL | ClassFile.ACC_SYNTHETIC)
                                .withSuperclass(superclass)
                                .withInterfaceSymbols(ClassDesc.of(marker.getName()))
                                .withMethodBody(
                                        INIT_NAME,
                                        constructor,
                                        0,
                                        code -> code.aload(0)
                                                .aload(1)
                                                .aload(2)
                                                .invokespecial(superclass, INIT_NAME, constructor)
                                                .return_()));
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        return lookup.findConstructor(lookup.defineClass(classFile), CONSTRUCTOR)
                .asType(CONSTRUCTOR.changeReturnType(SocketImpl.class));
    }

    ListenerSelectors selectors() {
        return selectors;
    }

    SocketImpl newJdkSocket(boolean isServer) {
        try {
            return (SocketImpl) newJdkSocket.invokeExact(isServer);
        } catch (Throwable e) {
            throw SocketDelegate.unchecked(e);
        }
    }

    /** Returns a routed socket that uses a new socket of the JDK as its host side. */
    SocketImpl newRoutedSocket(SocketRouter router, SocketImpl jdkSocket, boolean isServer) {
        MethodHandle constructor = isServer ? newRoutedServerSocket : newRoutedSocket;
        try {
            return (SocketImpl) constructor.invokeExact(router, new SocketDelegate(jdkSocket, false));
        } catch (Throwable e) {
            throw SocketDelegate.unchecked(e);
        }
    }

    boolean isRouted(ServerSocket socket) {
        try {
            return (SocketImpl) implOfServerSocket.invokeExact(socket) instanceof RoutedServerSocket;
        } catch (Throwable e) {
            throw SocketDelegate.unchecked(e);
        }
    }
}
