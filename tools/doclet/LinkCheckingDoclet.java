import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.ReferenceTree;
import com.sun.source.doctree.ValueTree;
import com.sun.source.util.DocTreePath;
import com.sun.source.util.DocTreePathScanner;
import com.sun.source.util.TreePath;
import java.util.Locale;
import javax.lang.model.element.Element;
import javax.tools.Diagnostic;
import jdk.javadoc.doclet.DocletEnvironment;
import jdk.javadoc.doclet.Reporter;
import jdk.javadoc.doclet.StandardDoclet;

/**
 * The standard doclet, which also rejects links to parts of Dunlin that the site omits. Doclint accepts such a link, and
 * javadoc prints it as plain text. The usual cause is {@code #name}, which means a private field if there is one.
 */
public final class LinkCheckingDoclet extends StandardDoclet {
    private Reporter reporter;

    @Override
    public void init(Locale locale, Reporter reporter) {
        super.init(locale, reporter);
        this.reporter = reporter;
    }

    @Override
    public boolean run(DocletEnvironment site) {
        for (Element included : site.getIncludedElements()) {
            check(site, included);
            included.getEnclosedElements().stream()
                    .filter(member -> !site.getIncludedElements().contains(member) && site.isIncluded(member))
                    .forEach(member -> check(site, member));
        }
        return super.run(site);
    }

    private void check(DocletEnvironment site, Element element) {
        TreePath path = site.getDocTrees().getPath(element);
        DocCommentTree comment = path == null ? null : site.getDocTrees().getDocCommentTree(path);
        if (comment == null) {
            return;
        }
        new DocTreePathScanner<Void, Void>() {
            @Override
            public Void visitValue(ValueTree value, Void unused) {
                return null; // The value is printed, so its constant may be private.
            }

            @Override
            public Void visitReference(ReferenceTree reference, Void unused) {
                Element target = site.getDocTrees().getElement(getCurrentPath());
                if (target != null && isOurs(site, target) && !site.isIncluded(target)) {
                    reporter.print(
                            Diagnostic.Kind.ERROR,
                            getCurrentPath(),
                            "the link leads to a " + target.getKind() + " that is not in the site: expected exported API."
                                    + " For a method, add its parameter list");
                }
                return null;
            }
        }.scan(new DocTreePath(path, comment), null);
    }

    private static boolean isOurs(DocletEnvironment site, Element element) {
        return site.getElementUtils().getModuleOf(element).toString().startsWith("io.dunlin.");
    }
}
