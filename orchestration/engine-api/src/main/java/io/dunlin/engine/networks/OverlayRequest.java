package io.dunlin.engine.networks;

import io.dunlin.docker.engine.StandIns;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.json.UnknownFields;
import io.dunlin.node.NetworkSpec;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Translates a request to create an overlay network. Every field is honored, refused, or named in a warning. */
final class OverlayRequest {
    private static final Set<String> IPAM_DRIVERS = Set.of("", NetworkJson.IPAM_DRIVER, StandIns.DRIVER);
    private static final int MAX_NAMED = 10;
    private static final int IPV6_PREFIX = 64;

    private final JsonFields body;
    private final List<String> warnings = new ArrayList<>();
    private SwarmNetworkSpec spec;

    /**
     * Reads a request.
     *
     * @param swarmId makes a generated IPv6 subnet differ from those of other swarms
     * @throws IllegalArgumentException if a field is invalid, or cannot be honored
     */
    OverlayRequest(JsonFields body, String swarmId) {
        this.body = body;
        Map<String, String> options = body.stringMap("Options");
        NetworkSpec network = NetworkSpec.named(body.string("Name"));
        if (options.containsKey(DriverOptions.VNI)) {
            network = network.vni(number(options, DriverOptions.VNI));
        }
        spec = SwarmNetworkSpec.of(body.bool("Internal") ? network.internal() : network);
        readRole();
        readLabels();
        readOptions(options);
        readIpam(body.object("IPAM"));
        readFamilies(swarmId);
        body.refuse("ConfigFrom");
        body.ignore("Driver", "CheckDuplicate"); // A duplicate name is always refused, as since API 1.44.
        UnknownFields.warning(body).ifPresent(warnings::add);
    }

    SwarmNetworkSpec spec() {
        return spec;
    }

    /** Returns the warnings as one text, which is empty if there are none. */
    String warning() {
        return String.join("; ", warnings);
    }

    private void readRole() {
        boolean isAttachable = body.bool("Attachable");
        if (body.bool("Ingress")) {
            if (isAttachable) {
                throw body.invalid("Attachable", "the ingress network cannot be attachable");
            }
            spec = spec.ingress();
        } else if (!isAttachable) {
            spec = spec.notAttachable();
        }
        if (!Set.of("", NetworkJson.SCOPE).contains(body.string("Scope"))) {
            warnings.add("Scope is ignored: an overlay network always has the scope swarm");
        }
    }

    private void readLabels() {
        body.stringMap("Labels").forEach((key, value) -> {
            if (key.startsWith(DriverOptions.LABEL_PREFIX)) {
                throw body.invalid("Labels", "the prefix " + DriverOptions.LABEL_PREFIX + " is reserved: use --opt");
            }
            spec = spec.label(key, value);
        });
    }

    private void readOptions(Map<String, String> options) {
        var ignored = new ArrayList<String>();
        options.forEach((key, value) -> {
            switch (key) {
                case DriverOptions.ENCRYPTED -> encrypt(value);
                case DriverOptions.PLAINTEXT -> spec = isPlaintext(options) ? spec.plaintext() : spec;
                case DriverOptions.MULTICAST -> spec = isEnabled(key, value) ? spec.multicast() : spec;
                case DriverOptions.MTU -> spec = spec.underlayMtu(number(options, key));
                case DriverOptions.VNI -> {}
                default -> ignored.add(key);
            }
            if (!DriverOptions.isImplied(key, value)) {
                spec = spec.label(DriverOptions.LABEL_PREFIX + key, value);
            }
        });
        if (!ignored.isEmpty()) {
            warnings.add("these driver options have no effect: " + firstOf(ignored));
        }
    }

    private void encrypt(String value) {
        spec = spec.encrypted();
        if (value.equalsIgnoreCase("false") || value.equals("0")) {
            warnings.add(
                    "the option encrypted enables encryption whatever its value, as in Docker: use the option plaintext instead");
        }
    }

    private boolean isPlaintext(Map<String, String> options) {
        boolean isPlaintext = isEnabled(DriverOptions.PLAINTEXT, options.getOrDefault(DriverOptions.PLAINTEXT, ""));
        if (isPlaintext && options.containsKey(DriverOptions.ENCRYPTED)) {
            throw body.invalid("Options", "plaintext contradicts encrypted: remove one of them");
        }
        return isPlaintext;
    }

    private boolean isEnabled(String key, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "", "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw body.invalid("Options", key + " must be true or false, or have no value");
        };
    }

    private int number(Map<String, String> options, String key) {
        String value = options.getOrDefault(key, "");
        if (!value.matches("[0-9]{1,9}")) {
            throw body.invalid("Options", key + " must be one whole number");
        }
        return Integer.parseInt(value);
    }

    private void readIpam(JsonFields ipam) {
        if (!IPAM_DRIVERS.contains(ipam.string("Driver"))) {
            throw ipam.invalid("Driver", "the swarm's managers allocate all addresses: omit --ipam-driver");
        }
        if (!ipam.stringMap("Options").isEmpty()) {
            warnings.add("IPAM.Options is ignored: the IPAM driver has no options");
        }
        for (JsonFields config : ipam.objects("Config")) {
            if (!config.stringMap("AuxiliaryAddresses").isEmpty()) {
                throw config.invalid(
                        "AuxiliaryAddresses", "single addresses cannot be reserved: leave them out with --ip-range");
            }
            config.optionalString("Subnet").ifPresent(subnet -> spec = spec.subnet(subnet));
            config.optionalString("IPRange").ifPresent(range -> spec = spec.range(range));
            config.optionalString("Gateway").ifPresent(gateway -> spec = spec.gateway(gateway));
        }
    }

    private void readFamilies(String swarmId) {
        if (!body.optionalBool("EnableIPv4").orElse(true)) {
            throw body.invalid("EnableIPv4", "containers need an IPv4 address in an overlay network: omit --ipv4");
        }
        boolean hasIpv6 = spec.network().subnets().stream()
                .anyMatch(subnet -> !subnet.base().isIpv4());
        boolean wantsIpv6 = body.bool("EnableIPv6");
        if (wantsIpv6 && !hasIpv6) {
            spec = spec.subnet(uniqueLocal(swarmId + "/" + spec.network().name()));
        } else if (hasIpv6 && !wantsIpv6) {
            warnings.add("IPv6 is enabled without EnableIPv6, because the network has an IPv6 subnet");
        }
        spec = spec.allocateIpv4();
    }

    /** Returns a subnet in fd00::/8 whose other bits are pseudorandom (RFC 4193). */
    private static String uniqueLocal(String seed) {
        long bits =
                UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
        long high = 0xfdL << 56 | bits & -1L >>> 8;
        return new Cidr(new IpAddress(high, 0), IPV6_PREFIX).toString();
    }

    private static String firstOf(List<String> names) {
        return String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMED)))
                + (names.size() > MAX_NAMED ? ", ..." : "");
    }
}
