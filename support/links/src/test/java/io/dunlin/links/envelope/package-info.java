@NullMarked
package io.dunlin.links.envelope;

import org.jspecify.annotations.NullMarked;
