/**
 * Inserts calls to hooks into methods of the JDK, and verifies that it has done so. Nothing here knows about networks.
 * {@link io.dunlin.agent.patch.bytecode.Patcher} describes the mechanism.
 */
@NullMarked
package io.dunlin.agent.patch.bytecode;

import org.jspecify.annotations.NullMarked;
