package io.dunlin.cli;

import io.dunlin.cli.service.DockerLogins;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.spec.RegistryLogin;
import io.dunlin.daemon.api.spec.SettingChange;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.ServiceSetting;
import io.dunlin.swarm.spec.ImageReferences;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/**
 * A picocli mixin with a flag for each {@link ServiceSetting}, and those for the registry. {@code service create}
 * and {@code service update} share them. An absent flag leaves its setting unchanged.
 */
final class TaskOptions {
    private final Map<String, OptionSpec> general = flagsByField(ServiceSetting.GENERAL);
    private final Map<String, OptionSpec> updates = flagsByField(ServiceSetting.UPDATE);
    private final Map<String, OptionSpec> rollbacks = flagsByField(ServiceSetting.ROLLBACK);
    private final OptionSpec registryAuth = OptionSpec.builder("--with-registry-auth")
            .type(boolean.class)
            .initialValue(false)
            .description("Send the swarm the credentials that \"docker login\" has stored for the image's registry.")
            .build();

    private final OptionSpec noResolveImage = OptionSpec.builder("--no-resolve-image")
            .type(boolean.class)
            .initialValue(false)
            .description("Do not ask the registry for the image's digest, for example because the image is local.")
            .build();

    private static Map<String, OptionSpec> flagsByField(List<ServiceSetting> settings) {
        var flags = new LinkedHashMap<String, OptionSpec>();
        for (ServiceSetting setting : settings) {
            String[] words = setting.usage().split(" ", -1);
            OptionSpec.Builder flag = OptionSpec.builder(Arrays.copyOf(words, words.length - 1))
                    .type(setting.isInteger() ? Integer.class : String.class)
                    .arity("1")
                    .paramLabel(words[words.length - 1]);
            flags.put(setting.field(), flag.description(setting.help()).build());
        }
        return flags;
    }

    /** Adds the flags to this mixin's model. picocli calls this method before it merges the mixin into the command. */
    @Spec
    void declare(CommandSpec mixin) {
        general.values().forEach(mixin::addOption);
        mixin.addOption(registryAuth);
        mixin.addOption(noResolveImage);
        updates.values().forEach(mixin::addOption);
        rollbacks.values().forEach(mixin::addOption);
    }

    /** Returns the settings. The working directory is {@code defaultDirectory} unless {@code --workdir} is given. */
    SettingChange settings(@Nullable String defaultDirectory) {
        Map<String, Object> values = policy(updates);
        general.forEach((field, flag) -> values.computeIfAbsent(field, _ -> flag.getValue()));
        values.computeIfAbsent(ServiceSetting.DIRECTORY.field(), _ -> defaultDirectory);
        return new SettingChange(values);
    }

    /** Returns the change to the rollback policy, or null if there is none. */
    @Nullable
    SettingChange rollbackPolicy() {
        Map<String, Object> values = policy(rollbacks);
        return values.isEmpty() ? null : new SettingChange(values);
    }

    private static Map<String, Object> policy(Map<String, OptionSpec> flags) {
        var values = new HashMap<String, Object>();
        flags.forEach((field, flag) -> values.computeIfAbsent(field, _ -> checkedValue(flag)));
        return values;
    }

    /** Returns a flag's value, which must be one of the choices if its placeholder lists any. */
    private static @Nullable Object checkedValue(OptionSpec flag) {
        List<String> choices = List.of(flag.paramLabel().split("\\|", -1));
        Object value = flag.getValue();
        if (value instanceof String text && choices.size() > 1 && !choices.contains(text.toLowerCase(Locale.ROOT))) {
            throw new BadInput(
                    "invalid " + flag.longestName() + " " + text + ": expected " + String.join(" or ", choices));
        }
        return value;
    }

    boolean skipsImageResolution() {
        return noResolveImage.getValue();
    }

    /** Returns a warning if the node has found no digest for the image that the command has given the service. */
    Optional<String> imageWarning(ServicesReply.Service service) {
        return Optional.ofNullable(service.tasks())
                .filter(tasks -> !skipsImageResolution() && tasks.kind().equals(TaskSpec.IMAGE))
                .map(tasks -> tasks.runs().getFirst())
                .filter(image -> !ImageReferences.isPinned(image))
                .map(image -> "warning: no registry gave the digest of image " + image
                        + ", so nodes may run different versions of it (use --no-resolve-image for a local image)");
    }

    boolean sendsRegistryLogin() {
        return registryAuth.getValue();
    }

    /**
     * Returns the credentials to send, or null if {@code --with-registry-auth} is absent or the user has none. As in
     * Docker, the latter is not an error, because the image may be public.
     *
     * @param image the service's image, or null if it runs none
     */
    @Nullable
    RegistryLogin registryLogin(@Nullable String image, Consumer<String> warnings) {
        if (!sendsRegistryLogin()) {
            return null;
        }
        if (image == null) {
            throw new BadInput("--with-registry-auth applies only to a service that runs an image: remove it");
        }
        var logins = new DockerLogins(System.getenv());
        Optional<RegistryLogin> login = logins.find(image);
        if (login.isEmpty()) {
            warnings.accept("warning: " + logins.file() + " has no credentials for " + DockerLogins.registry(image)
                    + ": run \"docker login\" first if the image is private");
        }
        return login.orElse(null);
    }
}
