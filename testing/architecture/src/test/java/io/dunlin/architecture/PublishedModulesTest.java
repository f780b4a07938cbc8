package io.dunlin.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/**
 * Checks that the POM of every published module has the elements that Maven Central requires. {@code
 * packaging/central-bundle} adds the URL, the developers and the repository, and {@code central-test} checks those.
 */
class PublishedModulesTest {
    private static final Path ROOT = Path.of("../..");
    private static final String BOM = "packaging/bom";

    /** The elements that a module inherits from its parent, if it has one. */
    private static final List<String> INHERITED = List.of("licenses/license/name", "licenses/license/url");

    private static final List<String> OWN = List.of("name", "description");

    private final XPath xpath = XPathFactory.newInstance().newXPath();

    private static Document parse(String pom) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(pom)));
    }

    private static Document pom(String module) throws Exception {
        return parse(Files.readString(ROOT.resolve(module).resolve("pom.xml")));
    }

    private List<String> texts(Document pom, String path) throws XPathExpressionException {
        var nodes = (NodeList) xpath.evaluate("/project/" + path, pom, XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> nodes.item(i).getTextContent().strip())
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private List<String> missing(Document pom) throws XPathExpressionException {
        var wanted = new ArrayList<>(OWN);
        if (texts(pom, "parent").isEmpty()) {
            wanted.addAll(INHERITED);
        }
        var missing = new ArrayList<String>();
        for (String path : wanted) {
            if (texts(pom, path).isEmpty()) {
                missing.add(path);
            }
        }
        return missing;
    }

    private boolean isPublished(String module) throws Exception {
        return !texts(pom(module), "properties/maven.deploy.skip").equals(List.of("true"));
    }

    @Test
    void everyPublishedPomIsComplete() throws Exception {
        assertThat(missing(pom("."))).isEmpty();
        for (String module : texts(pom("."), "modules/module")) {
            if (isPublished(module)) {
                assertThat(missing(pom(module))).as(module).isEmpty();
            }
        }
    }

    @Test
    void theBomHasThePublishedModulesAndNoOthers() throws Exception {
        var published = new ArrayList<String>();
        for (String module : texts(pom("."), "modules/module")) {
            if (!module.equals(BOM) && isPublished(module)) {
                published.addAll(texts(pom(module), "artifactId"));
            }
        }
        assertThat(texts(pom(BOM), "dependencyManagement/dependencies/dependency/artifactId"))
                .containsExactlyInAnyOrderElementsOf(published);
    }

    @Test
    void noTwoTopLevelFoldersDependOnEachOther() throws Exception {
        var modules = new HashMap<String, String>();
        for (String module : texts(pom("."), "modules/module")) {
            modules.put(texts(pom(module), "artifactId").getFirst(), module);
        }
        var uses = new HashSet<List<String>>();
        for (String module : modules.values()) {
            for (String artifact : texts(
                    pom(module), "dependencies/dependency[groupId='io.dunlin' and not(scope='test')]/artifactId")) {
                uses.add(List.of(folder(module), folder(Objects.requireNonNull(modules.get(artifact)))));
            }
        }
        uses.removeIf(use -> use.getFirst().equals(use.getLast()));

        assertThat(uses).contains(List.of("node", "support")).noneMatch(use -> uses.contains(use.reversed()));
    }

    private static String folder(String module) {
        return Path.of(module).getName(0).toString();
    }

    @Test
    void missingElementsAreReported() throws Exception {
        assertThat(missing(parse("<project><parent><artifactId>dunlin</artifactId></parent><name>x</name></project>")))
                .containsExactly("description");
        assertThat(missing(parse("<project><name>x</name><description> </description></project>")))
                .contains("description", "licenses/license/name")
                .doesNotContain("name");
    }
}
