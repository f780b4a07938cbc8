package io.dunlin.overlay.settings;

/** What a program's access rules apply to. */
public enum RuleMode {
    /** The rules replace those of the whole service, and outlive the program. Without any, the service's rules stay. */
    SHARED,
    /** The program enforces exactly its own rules, which no peer can change. */
    OWN,
    /** The program removes the shared rules of its service. */
    CLEAR
}
