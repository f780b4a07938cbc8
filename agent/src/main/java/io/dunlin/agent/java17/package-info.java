/**
 * What the agent needs from Java 21 and Java 17 lacks. No source code calls this package. Instead, the build writes a
 * second copy of each class that uses something that is {@linkplain io.dunlin.agent.java17.Replaces replaced} here, and
 * only Java 17 loads those copies (docs/adr/0066).
 *
 * <p>A replacement behaves like its original, unless its comment says otherwise. It may name the types that have
 * replacements, but may call only methods that Java 17 has.
 */
@NullMarked
package io.dunlin.agent.java17;

import org.jspecify.annotations.NullMarked;
