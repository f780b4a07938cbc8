package io.dunlin.interop.patch;

import static io.dunlin.interop.patch.Report.show;
import static java.net.InetAddress.ofLiteral;

import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** An application whose resolver provider is visible only to its context class loader, as in a Spring Boot jar. */
@SuppressWarnings("AddressSelection") // The probe calls what programs call.
public final class ResolverProbe extends InetAddressResolverProvider {
    public ResolverProbe() {}

    public static void main(String[] arguments) throws Exception {
        Path services = Files.createDirectories(Path.of("providers/META-INF/services"));
        Files.writeString(services.resolve(InetAddressResolverProvider.class.getName()), ResolverProbe.class.getName());
        URI directory = Path.of("providers").toUri();
        try (var loader = new URLClassLoader(new URL[] {directory.toURL()})) {
            Thread.currentThread().setContextClassLoader(loader);
            show("own resolver", () -> InetAddress.getByName("localhost"));
            show("overlay first", () -> InetAddress.getByName("web").equals(InetAddress.getLocalHost()));
        }
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String name, LookupPolicy policy) {
                return Stream.of(ofLiteral("127.0.0.9"));
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                throw new UnknownHostException();
            }
        };
    }

    @Override
    public String name() {
        return "test";
    }
}
