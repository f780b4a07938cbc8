package io.dunlin.node.network.events;

/** Says that a local endpoint has been cut off, and who has its address. */
public record Refusal(String network, String endpoint, String reason) {}
