/** Tests of the agent's changes to the JDK and to Netty. Each test runs a probe in a JVM and checks what it prints. */
@NullMarked
package io.dunlin.interop.patch;

import org.jspecify.annotations.NullMarked;
