@NullMarked
package io.dunlin.daemon.handlers.flows;

import org.jspecify.annotations.NullMarked;
