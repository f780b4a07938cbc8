package io.dunlin.compatibility.api;

/**
 * An obligation of a client program, such as a method to implement or a case to handle in a switch. A new obligation
 * breaks the programs for which its premise held.
 *
 * @param premise the fact that the program relied on when it was written
 */
record Demand(Fact fact, Fact premise) {}
