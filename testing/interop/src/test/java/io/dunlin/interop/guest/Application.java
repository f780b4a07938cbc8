package io.dunlin.interop.guest;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.concurrent.ForkJoinPool;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/** A program that changes the settings of its JVM. It runs its arguments as commands, and then its lines of input. */
public final class Application {
    private static final int PORT = 7000;
    private static final int TIMEOUT_MILLIS = 30_000;

    private Application() {}

    public static void main(String[] arguments) throws Exception {
        for (String command : arguments) {
            run(command);
        }
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = input.readLine(); command != null; command = input.readLine()) {
            run(command);
        }
    }

    private static void run(String command) throws Exception {
        Object result = switch (command) {
            case "properties" -> setProperties();
            case "late-property" -> String.valueOf(System.setProperty("java.security.properties", "security"));
            case "customize" -> customize();
            case "listen" -> listen();
            case "overflow" -> overflow();
            case "call" -> {
                try (Socket socket = connect(false)) {
                    yield echo(socket, 42);
                }
            }
            default -> throw new IllegalArgumentException(command);
        };
        System.out.println(command + " -> " + result);
    }

    /** Sets properties that the JDK reads only once, and returns their effects. */
    private static List<Object> setProperties() throws Exception {
        System.setProperty("java.net.preferIPv4Stack", "true");
        System.setProperty("java.security.egd", "file:/dev/./urandom");
        System.setProperty(
                "java.util.logging.config.file",
                Files.writeString(Path.of("logging.properties"), "shop.level=FINE")
                        .toString());
        boolean isDebugging = System.getLogger("shop").isLoggable(System.Logger.Level.DEBUG);
        System.setProperty("user.timezone", "Asia/Tokyo");
        System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "37");
        System.setProperty("jdk.tls.client.protocols", "TLSv1.2,TLSv1.1");
        System.setProperty("jdk.tls.client.cipherSuites", "TLS_RSA_WITH_AES_128_CBC_SHA,TLS_RSA_WITH_AES_256_CBC_SHA");
        System.setProperty("jdk.tls.namedGroups", "secp384r1");
        System.setProperty("jsse.enableSNIExtension", "false");
        Security.setProperty("jdk.tls.disabledAlgorithms", "TLSv1.3, AES_256_CBC");
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[0], null);
        SSLEngine engine = context.createSSLEngine("www.example.com", 443);
        engine.setUseClientMode(true);
        int helloBytes = engine.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(1 << 16))
                .bytesProduced();
        return List.of(
                TimeZone.getDefault().getID(),
                ForkJoinPool.getCommonPoolParallelism(),
                List.of(engine.getEnabledProtocols()),
                List.of(engine.getEnabledCipherSuites()),
                isDebugging,
                helloBytes);
    }

    /** Installs Conscrypt, a locale with other digits and case rules, and a proxy that refuses every connection. */
    static String customize() throws ReflectiveOperationException {
        Security.insertProviderAt(
                Class.forName("org.conscrypt.OpenSSLProvider")
                        .asSubclass(Provider.class)
                        .getConstructor()
                        .newInstance(),
                1);
        Locale.setDefault(Locale.forLanguageTag("tr-TR-u-nu-arab-ca-buddhist"));
        System.setProperty("socksProxyHost", "127.0.0.1");
        System.setProperty("socksProxyPort", "1");
        System.setProperty("socksNonProxyHosts", "");
        return Security.getProviders()[0].getName();
    }

    private static int listen() throws IOException {
        var listener = new ServerSocket(PORT, 50, InetAddress.getLocalHost());
        var thread = new Thread(() -> {
            while (!listener.isClosed()) {
                try (Socket client = listener.accept()) {
                    client.getInputStream().transferTo(client.getOutputStream());
                } catch (IOException e) {
                    System.out.println("a client has failed: " + e);
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return PORT;
    }

    @SuppressWarnings("AddressSelection") // The server has one address.
    private static Socket connect(boolean isChannel) throws IOException {
        Socket socket = isChannel ? SocketChannel.open().socket() : new Socket();
        socket.connect(new InetSocketAddress("server", PORT), TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static int echo(Socket socket, int value) throws IOException {
        socket.getOutputStream().write(value);
        return socket.getInputStream().read();
    }

    /** Returns how many endless recursions have got their error, and have left their connection usable. */
    private static int overflow() throws IOException {
        int survived = 0;
        for (int i = 0; i < 6; i++) {
            try (Socket socket = connect(i % 2 == 1)) {
                try {
                    recurse(socket);
                } catch (StackOverflowError expected) {
                    // The reply to the last level may still be unread.
                    survived += echo(socket, 2) == 2 || socket.getInputStream().read() == 2 ? 1 : 0;
                }
            }
        }
        return survived;
    }

    private static void recurse(Socket socket) throws IOException {
        if (echo(socket, 1) == 1) {
            recurse(socket);
        }
    }
}
