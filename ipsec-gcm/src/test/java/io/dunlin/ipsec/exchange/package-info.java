@NullMarked
package io.dunlin.ipsec.exchange;

import org.jspecify.annotations.NullMarked;
