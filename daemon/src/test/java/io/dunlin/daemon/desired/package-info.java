@NullMarked
package io.dunlin.daemon.desired;

import org.jspecify.annotations.NullMarked;
