package io.dunlin.swarm.spec;

/** Compares and completes image references, which have the form {@code [REGISTRY/]NAME[:TAG][@DIGEST]}. */
public final class ImageReferences {
    private ImageReferences() {}

    /** Returns whether the reference always means the same image, because it has a digest or is an image's ID. */
    public static boolean isPinned(String image) {
        return image.contains("@") || image.matches("(sha256:)?[0-9a-f]{64}");
    }

    /** Adds the tag {@code latest} to a reference that has neither a tag nor a digest. */
    public static String withTag(String image) {
        return image.contains("@") || image.lastIndexOf(':') > image.lastIndexOf('/') ? image : image + ":latest";
    }

    /** Removes the digests from the references in a text, except where there is no tag to identify the image. */
    public static String abbreviate(String text) {
        return text.replaceAll("(:[\\w.-]+)@sha256:[0-9a-f]{64}", "$1");
    }

    /** Returns whether two references differ at most in the defaults that Docker's CLI adds and removes. */
    public static boolean areSame(String first, String second) {
        return familiar(first).equals(familiar(second));
    }

    private static String familiar(String image) {
        return image.replaceFirst("^(index\\.)?docker\\.io/", "")
                .replaceFirst("^library/(?=[^/]+$)", "")
                .replaceFirst(":latest(?=@|$)", "");
    }
}
