package io.dunlin.engine.spec.fields;

import java.util.List;

/** Translates the fields of one subject, such as mounts or ports, in both directions. */
public interface Subject {
    /** Returns all subjects, in the order in which they are read. */
    static List<Subject> all() {
        return List.of(
                new ProcessFields(),
                new OptionFields(),
                new MountFields(),
                new FileFields(),
                new NetworkFields(),
                new SchedulingFields(),
                new PolicyFields(),
                new LabelFields(),
                new PortFields());
    }

    /** Adds this subject's fields to a specification. It may add zero values, and in any order. */
    void write(Rendering out);

    /** Adds the fields that have their default values, unless they are present. */
    default void insertDefaults(Rendering out) {}

    /** Applies the fields that the client has changed. */
    void read(Draft draft);
}
