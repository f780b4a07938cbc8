@NullMarked
package io.dunlin.daemon.cni;

import org.jspecify.annotations.NullMarked;
