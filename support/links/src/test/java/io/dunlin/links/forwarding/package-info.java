@NullMarked
package io.dunlin.links.forwarding;

import org.jspecify.annotations.NullMarked;
