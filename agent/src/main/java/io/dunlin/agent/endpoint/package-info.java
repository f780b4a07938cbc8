/** The JVM's endpoint: its address, its service, and the names that it resolves. */
@NullMarked
package io.dunlin.agent.endpoint;

import org.jspecify.annotations.NullMarked;
