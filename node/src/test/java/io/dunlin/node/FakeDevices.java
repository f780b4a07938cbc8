package io.dunlin.node;

import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.io.MemoryDevice;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.Callable;

/** A platform on which every endpoint gets a device in memory, which counts as adopted from an earlier run. */
final class FakeDevices {
    private FakeDevices() {}

    static Platform platform() {
        Platform portable = Platform.portable("of a test");
        return (Platform) Proxy.newProxyInstance(
                Platform.class.getClassLoader(), new Class<?>[] {Platform.class}, (_, method, arguments) -> {
                    try {
                        return switch (method.getName()) {
                            case "openDevice", "openPersistentDevice" ->
                                new MemoryDevice(((EndpointSpec) arguments[1]).name(), 1400);
                            case "isResumed" -> true;
                            case "callInNamespace" -> ((Callable<?>) arguments[1]).call();
                            default -> method.invoke(portable, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
