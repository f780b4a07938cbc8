/** Tests that start JVMs with the agent and observe them from outside, as a user does. */
@NullMarked
package io.dunlin.interop;

import org.jspecify.annotations.NullMarked;
