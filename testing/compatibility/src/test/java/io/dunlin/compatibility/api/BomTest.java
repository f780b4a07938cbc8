package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Baseline;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** Checks that a project that imports the BOM still gets a version for each documented artifact. */
class BomTest {
    static final String BOM = "packaging/bom/pom.xml";

    @Test
    void keepsTheDocumentedArtifacts() throws Exception {
        assertThat(Baseline.ARTIFACTS.lines())
                .contains("io.dunlin:node")
                .isSubsetOf(artifacts(Files.readString(Path.of("../..", BOM))));
    }

    static List<String> artifacts(String bom) throws Exception {
        var document =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(bom)));
        var xpath = XPathFactory.newInstance().newXPath();
        var artifacts = new ArrayList<String>();
        for (var each :
                xpath.evaluateExpression("/project/dependencyManagement//dependency", document, XPathNodes.class)) {
            artifacts.add(xpath.evaluate("concat(groupId, ':', artifactId)", each));
        }
        return artifacts;
    }
}
