package io.dunlin.cli;

/** Builds a man page in man(7) markup. Content appears in the order in which it is added. */
final class Roff {
    private final StringBuilder text = new StringBuilder();

    /**
     * Starts a page.
     *
     * @param section the manual section, such as 1
     * @param source the name and version of the software that the page documents
     */
    Roff(String name, String section, String source) {
        text.append(".TH \"%s\" %s \"\" \"%s\"\n".formatted(escaped(name), section, escaped(source)));
        text.append(".nh\n.ad l\n"); // Disables hyphenation and justification, so that options can be searched for.
    }

    Roff section(String title) {
        text.append(".SH ").append(escaped(title)).append('\n');
        return this;
    }

    /** Adds text that is wrapped to the terminal's width. */
    Roff line(String line) {
        text.append(escaped(line)).append('\n');
        return this;
    }

    /** Adds a tagged paragraph: a term followed by its indented description. */
    Roff item(String word, String explanation) {
        text.append(".TP\n\\fB").append(escaped(word)).append("\\fR\n");
        return line(explanation);
    }

    /** Adds preformatted lines, such as examples. */
    Roff verbatim(String lines) {
        text.append(".nf\n");
        lines.stripTrailing().lines().forEach(this::line);
        text.append(".fi\n");
        return this;
    }

    /**
     * Escapes text for roff. A backslash starts an escape sequence, and a dot or an apostrophe at the start of a line
     * starts a request. An unescaped hyphen is rendered as a typographic hyphen, which shells do not accept.
     */
    private static String escaped(String line) {
        String text = line.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga")
                .replace("^", "\\(ha")
                .replace("~", "\\(ti");
        return text.startsWith(".") ? "\\&" + text : text;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
