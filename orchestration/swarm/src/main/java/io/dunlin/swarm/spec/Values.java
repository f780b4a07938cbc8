package io.dunlin.swarm.spec;

import io.dunlin.common.text.Excerpt;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Parsers for simple option values. Each throws an {@link IllegalArgumentException} that says what was expected. */
public final class Values {
    private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9_.][A-Za-z0-9_.-]{0,252}");
    private static final Pattern SYSCTL = Pattern.compile("[a-z0-9_]+\\.[A-Za-z0-9_.-]{1,200}");
    private static final Duration MIN_INTERVAL = Duration.ofMillis(1);

    /** The capabilities of Linux 6, from capabilities(7), and ALL. */
    private static final Set<String> CAPABILITIES = Set.of("""
            ALL AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE
            DAC_READ_SEARCH FOWNER FSETID IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD
            NET_ADMIN NET_BIND_SERVICE NET_BROADCAST NET_RAW PERFMON SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN
            SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE SYS_PACCT SYS_PTRACE SYS_RAWIO SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG
            WAKE_ALARM""".split("\\s+", -1));

    private Values() {}

    public static boolean flag(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "", "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw unexpected(text, "true or false");
        };
    }

    public static int count(String text) {
        if (!text.strip().matches("[0-9]{1,9}")) {
            throw unexpected(text, "a whole number from 0 to 999999999");
        }
        return Integer.parseInt(text.strip());
    }

    public static int oomScore(String text) {
        if (!text.strip().matches("-?([0-9]{1,3}|1000)")) {
            throw unexpected(text, "a whole number from -1000 to 1000");
        }
        return Integer.parseInt(text.strip());
    }

    /** Parses a health check period, where 0 selects the default. */
    public static Duration interval(String text) {
        Duration interval = Durations.parse(text);
        if (interval.isPositive() && interval.compareTo(MIN_INTERVAL) < 0) {
            throw unexpected(text, "at least 1ms");
        }
        return interval;
    }

    /** Parses a single word, such as the name of a driver. */
    public static String word(String text) {
        if (!text.strip().matches("[\\x21-\\x7e]{1,255}")) {
            throw unexpected(text, "a word of up to 255 ASCII characters");
        }
        return text.strip();
    }

    public static String hostName(String text) {
        if (!HOST_NAME.matcher(text.strip()).matches()) {
            throw unexpected(text, "a name of letters, digits, dots and hyphens");
        }
        return text.strip();
    }

    /** Parses a host name that may contain template placeholders, and so can be checked fully only after expansion. */
    public static String hostNameTemplate(String text) {
        return text.contains("{{") ? line(text) : hostName(text);
    }

    public static String address(String text) {
        String bare = text.strip().replaceFirst("^\\[(.*)]$", "$1");
        try {
            return IpAddress.parse(bare).toString();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("\"" + Excerpt.of(text) + "\": expected an IP address", e);
        }
    }

    /** Parses a capability name in any case, with or without the prefix CAP_. Returns it without the prefix. */
    public static String capability(String text) {
        String name = text.strip().toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "");
        if (!CAPABILITIES.contains(name)) {
            throw unexpected(text, "ALL or a Linux capability such as NET_ADMIN");
        }
        return name;
    }

    /** Parses {@code KEY=VALUE}, or just {@code KEY}. An error never quotes the value, which may be a password. */
    public static Map.Entry<String, String> pair(String text) {
        String[] pair = line(text).split("=", 2);
        if (pair[0].isBlank()) {
            throw new IllegalArgumentException("the key is missing: expected KEY=VALUE");
        }
        return Map.entry(pair[0].strip(), pair.length < 2 ? "" : pair[1]);
    }

    public static Map.Entry<String, String> sysctl(String text) {
        Map.Entry<String, String> pair = pair(text);
        if (!SYSCTL.matcher(pair.getKey()).matches()
                || pair.getKey().contains("..")
                || pair.getValue().isBlank()) {
            throw unexpected(text, "NAME=VALUE, such as net.core.somaxconn=1024");
        }
        return pair;
    }

    /** Parses {@code NAME:ADDRESS} or {@code NAME=ADDRESS}. */
    public static Map.Entry<String, String> host(String text) {
        String[] pair = text.split("[:=]", 2);
        if (pair.length < 2) {
            throw unexpected(text, "NAME:ADDRESS, such as db:192.0.2.7");
        }
        return Map.entry(hostName(pair[0]), address(pair[1]));
    }

    /** Returns the text if it contains no control character. */
    public static String line(String text) {
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "the value contains a line break or another control character: remove it");
        }
        return text;
    }

    private static IllegalArgumentException unexpected(String text, String expected) {
        return new IllegalArgumentException("\"" + Excerpt.of(text) + "\": expected " + expected);
    }
}
