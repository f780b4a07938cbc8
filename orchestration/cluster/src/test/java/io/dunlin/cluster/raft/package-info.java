@NullMarked
package io.dunlin.cluster.raft;

import org.jspecify.annotations.NullMarked;
