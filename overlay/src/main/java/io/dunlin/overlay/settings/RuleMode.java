package io.dunlin.overlay.settings;

/** Which access rules a program enforces. */
public enum RuleMode {
    /** The program has no rules of its own, and follows those of its service. */
    SHARED,
    /** The program enforces exactly its own rules, which no peer can change. */
    OWN,
    /** The program removes the shared rules of its service. */
    CLEAR
}
