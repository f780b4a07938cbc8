package io.dunlin.nio.select;

/** A selectable channel that reports its readiness to an {@link OverlaySelector} itself. */
public interface OverlaySelectable {
    /** Returns the channel's readiness, which is the same object for the lifetime of the channel. */
    Readiness readiness();
}
