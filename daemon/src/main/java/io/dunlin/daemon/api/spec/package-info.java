/** The objects nested in control requests, such as a network or a change to a service's tasks, and their conversion to the library's types. */
@NullMarked
package io.dunlin.daemon.api.spec;

import org.jspecify.annotations.NullMarked;
