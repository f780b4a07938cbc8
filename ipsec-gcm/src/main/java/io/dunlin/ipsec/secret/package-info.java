/** Storage for key material. This package is not exported. */
@NullMarked
package io.dunlin.ipsec.secret;

import org.jspecify.annotations.NullMarked;
