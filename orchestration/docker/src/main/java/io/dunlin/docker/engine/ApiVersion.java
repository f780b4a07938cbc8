package io.dunlin.docker.engine;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of Docker's Engine API, such as 1.44. */
public record ApiVersion(int major, int minor) implements Comparable<ApiVersion> {
    /** The oldest version that is served, which is the first with swarm mode. */
    public static final ApiVersion MINIMUM = new ApiVersion(1, 24);

    /** The newest version that the node serves and sends, which is that of Docker 29. */
    public static final ApiVersion CURRENT = new ApiVersion(1, 52);

    private static final Pattern FORM = Pattern.compile("([0-9]{1,4})\\.([0-9]{1,4})(?:\\.[0-9]{1,4})?");

    /** Parses a version, or returns empty if the text is not one. */
    public static Optional<ApiVersion> parse(String text) {
        Matcher matcher = FORM.matcher(text);
        return matcher.matches()
                ? Optional.of(new ApiVersion(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }

    public boolean atLeast(int major, int minor) {
        return compareTo(new ApiVersion(major, minor)) >= 0;
    }

    /** Returns the version in an inclusive range that is closest to this one. */
    public ApiVersion clamp(ApiVersion min, ApiVersion max) {
        return compareTo(min) < 0 ? min : compareTo(max) > 0 ? max : this;
    }

    @Override
    public int compareTo(ApiVersion other) {
        return major != other.major ? Integer.compare(major, other.major) : Integer.compare(minor, other.minor);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
