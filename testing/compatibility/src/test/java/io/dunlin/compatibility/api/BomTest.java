package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Release;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a project that imported a release's BOM still gets a version for each of its dependencies. */
class BomTest {
    private static final Path CURRENT = Path.of("../../packaging/bom/pom.xml");

    @ParameterizedTest
    @MethodSource("io.dunlin.compatibility.Release#all")
    void keepsTheArtifactsOfEveryRelease(Release release) throws Exception {
        assertThat(artifacts(release.bom())).contains("io.dunlin:node").isSubsetOf(artifacts(CURRENT));
    }

    private static List<String> artifacts(Path bom) throws Exception {
        var document = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(bom.toFile());
        var xpath = XPathFactory.newInstance().newXPath();
        var artifacts = new ArrayList<String>();
        for (var each :
                xpath.evaluateExpression("/project/dependencyManagement//dependency", document, XPathNodes.class)) {
            artifacts.add(xpath.evaluate("concat(groupId, ':', artifactId)", each));
        }
        return artifacts;
    }
}
