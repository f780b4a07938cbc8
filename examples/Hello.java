import io.dunlin.overlay.Overlay;
public class Hello {
    public static void main(String[] args) throws Exception {
        byte[] key = java.security.SecureRandom.getSeed(32);   // on several hosts, use keyFile(...)
        try (var web = Overlay.named("web").key(key).address("127.0.0.1").start();
             var app = Overlay.named("app").key(key).join(web.joinAddress()).start();
             var listener = web.serverSocketFactory().createServerSocket(80);
             var socket = app.socketFactory().createSocket("web", 80)) {
            System.out.println("web is called by " + web.caller(listener.accept()).orElseThrow().endpoint());
        }
    }
}
