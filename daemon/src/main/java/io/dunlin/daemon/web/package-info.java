/** What the program shows to browsers and scrapers over HTTP: metrics, and the page about the node. Both are read from the answers that commands get. */
@NullMarked
package io.dunlin.daemon.web;

import org.jspecify.annotations.NullMarked;
