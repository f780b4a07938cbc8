package io.dunlin.compatibility.api;

import java.util.Comparator;

/**
 * One property of the API that a program can rely on.
 *
 * @param type a class name, or "module" followed by a module name
 * @param member a constructor, method or field of the type, or empty if the fact is about the type
 * @param detail a property of the member or type, or empty if the fact is only that it exists
 */
record Fact(String type, String member, String detail) implements Comparable<Fact> {
    private static final Comparator<Fact> ORDER =
            Comparator.comparing(Fact::type).thenComparing(Fact::member).thenComparing(Fact::detail);

    static Fact ofType(String type, String detail) {
        return new Fact(type, "", detail);
    }

    Fact withDetail(String other) {
        return new Fact(type, member, other);
    }

    /** Returns the enclosing fact: the member without the detail, or the type without the member. */
    Fact general() {
        return new Fact(type, detail.isEmpty() ? "" : member, "");
    }

    @Override
    public int compareTo(Fact other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return type + (member.isEmpty() ? "" : " " + member) + (detail.isEmpty() ? "" : " " + detail);
    }
}
