package io.dunlin.runners.containers.firewall;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.vxlan.io.linux.internal.FilterChain;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads and writes one ruleset with the host's iptables-save and iptables-restore. The node's chains come last in the table
 * {@code security}, which follows the table {@code filter}. There, ACCEPT skips no other rule, and so opens nothing.
 */
record Iptables(FilterChain.Ruleset ruleset) {
    static final String FILTER = "filter";
    static final String SECURITY = "security";

    private static final Map<String, String> JUMPS =
            new TreeMap<>(Map.of("INPUT", ChainCopy.INPUT, "OUTPUT", ChainCopy.OUTPUT));

    /** Returns the name by which an operator changes this ruleset. */
    String name() {
        return family() + (ruleset.isLegacy() ? "-legacy" : "-nft");
    }

    /** Returns the IPv4 ruleset of the same backend. */
    FilterChain.Ruleset ipv4Ruleset() {
        return ruleset.isLegacy() ? FilterChain.Ruleset.LEGACY : FilterChain.Ruleset.NFT;
    }

    private String family() {
        return ruleset.isIpv4() ? "iptables" : "ip6tables";
    }

    Map<String, List<Rule>> read(String table) throws IOException {
        return SavedTable.parse(run("", program("-save"), "-t", table));
    }

    /** Replaces the node's chains in one transaction, unless they are up to date. An empty map removes them. */
    void write(Map<String, List<String>> chains) throws IOException {
        Map<String, List<Rule>> present = read(SECURITY);
        List<String> own = present.keySet().stream()
                .filter(name -> name.startsWith(ChainCopy.PREFIX))
                .toList();
        // iptables prints rules in its own way, so a digest in the jumps tells whether the chains are current.
        String digest =
                "dunlin-" + HexFormat.of().formatHex(Sha256.of(chains.toString().getBytes(ISO_8859_1)), 0, 8);
        boolean isCurrent = Set.copyOf(own).equals(chains.keySet())
                && own.stream()
                        .allMatch(name -> present.getOrDefault(name, List.of()).size()
                                == chains.getOrDefault(name, List.of()).size());

        var lines = new ArrayList<>(List.of("*" + SECURITY));
        Stream.concat(own.stream(), chains.keySet().stream())
                .distinct()
                .forEach(name -> lines.add(":" + name + " - [0:0]"));
        for (Map.Entry<String, String> jump : JUMPS.entrySet()) {
            List<Rule> rules = present.getOrDefault(jump.getKey(), List.of());
            rules.stream()
                    .filter(rule -> own.contains(rule.target()))
                    .forEach(rule -> lines.add("-D" + rule.text().substring(2)));
            if (!chains.isEmpty()) {
                lines.add("-A " + jump.getKey() + " -m comment --comment " + digest + " -j " + jump.getValue());
                isCurrent &= !rules.isEmpty() && rules.getLast().text().contains(digest);
            }
        }
        chains.forEach((name, rules) -> rules.forEach(rule -> lines.add("-A " + name + " " + rule)));
        own.stream().filter(name -> !chains.containsKey(name)).forEach(name -> lines.add("-X " + name));
        if (!isCurrent) {
            var _ = run(String.join("\n", lines) + "\nCOMMIT\n", program("-restore"), "--noflush", "-w", "5");
        }
    }

    /** Before iptables 1.8, the programs had no backend in their names. */
    private String program(String suffix) throws IOException {
        String directories = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin";
        return Stream.of(name() + suffix, family() + suffix)
                .flatMap(name -> Stream.of(directories.split(":")).map(directory -> Path.of(directory, name)))
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() -> new IOException(name() + suffix + " is not installed where the node runs"))
                .toString();
    }

    private static String run(String input, String... command) throws IOException {
        Process process = new ProcessBuilder(command).start();
        try (InputStream output = process.getInputStream();
                InputStream errors = process.getErrorStream()) {
            IOException unread = null;
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(ISO_8859_1));
            } catch (IOException e) {
                unread = e; // The program has ended early, and says why.
            }
            String text = new String(output.readAllBytes(), ISO_8859_1);
            String message = new String(errors.readAllBytes(), ISO_8859_1);
            if (process.waitFor() != 0 || unread != null) {
                throw new IOException(command[0] + " failed: " + message.strip().replace('\n', ' '), unread);
            }
            return text;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(command[0] + " was interrupted", e);
        } finally {
            process.destroy();
        }
    }
}
