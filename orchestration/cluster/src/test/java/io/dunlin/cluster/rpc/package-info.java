@NullMarked
package io.dunlin.cluster.rpc;

import org.jspecify.annotations.NullMarked;
