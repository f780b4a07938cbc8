@NullMarked
package io.dunlin.daemon.forward;

import org.jspecify.annotations.NullMarked;
