package io.dunlin.common.threads;

/** Lets Dunlin's own implementation of a public interface pass on its node's supervisor, which is no part of the API. */
public interface Supervised {
    Supervisor supervisor();
}
