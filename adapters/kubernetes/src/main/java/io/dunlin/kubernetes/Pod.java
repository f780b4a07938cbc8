package io.dunlin.kubernetes;

import java.net.InetAddress;

/**
 * A member. A pod that is listed with an address of each family has one record for each.
 *
 * @param uid identifies the pod, whereas its name and its address may be reused
 * @param isStrict whether {@code dunlin-strict} lists the pod
 */
public record Pod(String uid, String namespace, String name, InetAddress address, boolean isStrict) {}
