package io.dunlin.agent.sockets;

import static java.lang.invoke.MethodType.methodType;

import io.dunlin.agent.patch.bytecode.JavaBase;
import io.dunlin.agent.patch.bytecode.UnsupportedJdkException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.ServerSocket;
import java.net.SocketImpl;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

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
        String parentName = Type.getInternalName(parent);
        String[] interfaces = {Type.getInternalName(marker)};
        String constructor = CONSTRUCTOR.toMethodDescriptorString();
        ClassWriter type = new ClassWriter(0);
        int flags = Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
        type.visit(Opcodes.V17, flags, parentName + "$Platform", null, parentName, interfaces);
        MethodVisitor code = type.visitMethod(0, "<init>", constructor, null, null);
        int slots = 1 + CONSTRUCTOR.parameterCount();
        for (int slot = 0; slot < slots; slot++) {
            code.visitVarInsn(Opcodes.ALOAD, slot);
        }
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, parentName, "<init>", constructor, false);
        code.visitInsn(Opcodes.RETURN);
        code.visitMaxs(slots, slots);
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        return lookup.findConstructor(lookup.defineClass(type.toByteArray()), CONSTRUCTOR)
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
