/** The differential test of whole services: the same events on kernel sockets and under the agent. */
@NullMarked
package io.dunlin.interop.services;

import org.jspecify.annotations.NullMarked;
