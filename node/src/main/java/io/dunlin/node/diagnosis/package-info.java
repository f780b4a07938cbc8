/** What a node can say about itself: its problems, its recent flows, and why a connection fails. */
@NullMarked
package io.dunlin.node.diagnosis;

import org.jspecify.annotations.NullMarked;
