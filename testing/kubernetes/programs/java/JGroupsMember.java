package com.example.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import org.jgroups.JChannel;

/** Binds the pod's address, and finds the other members under the given name with DNS_PING, as Keycloak does. */
public final class JGroupsMember {
    private JGroupsMember() {}

    public static void main(String[] name) throws Exception {
        String stack = """
                <config>
                  <TCP bind_addr="%s" bind_port="7800" port_range="0" diag.enabled="false"/>
                  <dns.DNS_PING dns_query="%s"/>
                  <MERGE3 min_interval="2000" max_interval="4000"/>
                  <pbcast.NAKACK2 use_mcast_xmit="false"/>
                  <UNICAST3/>
                  <pbcast.STABLE/>
                  <pbcast.GMS join_timeout="2000"/>
                </config>""".formatted(System.getenv("POD_IP"), name[0]);
        JChannel channel = new JChannel(new ByteArrayInputStream(stack.getBytes(UTF_8))).connect("sessions");
        Server.start();
        while (true) {
            channel.send(null, System.getenv("PAYLOAD").getBytes(UTF_8));
            System.out.println("members " + channel.getView().size());
            Thread.sleep(1000);
        }
    }
}
