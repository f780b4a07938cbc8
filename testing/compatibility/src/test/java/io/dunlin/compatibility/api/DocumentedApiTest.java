package io.dunlin.compatibility.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.compatibility.Javac;
import io.dunlin.compatibility.UserDocs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes a small API, and checks that a change is reported only if the docs show what it breaks. */
class DocumentedApiTest {
    @TempDir
    Path directory;

    private List<String> changes(String page, String before, String after) throws IOException {
        ApiSurface promised = DocumentedApi.of(compile(before), new UserDocs(page, "", ""));
        ApiSurface stored = ApiListing.parse(ApiListing.of(promised).lines()).surface();
        return ApiChanges.between(stored, compile(after));
    }

    private ApiSurface compile(String members) throws IOException {
        Path output = Files.createTempDirectory(directory, "classes");
        Javac.compile(
                Map.of(
                        "module-info.java",
                        "module m { exports a; }",
                        "a/Pool.java",
                        "package a; public final class Pool { " + members + " }"),
                List.of(),
                output);
        return ApiSurface.of(List.of(output), List.of());
    }

    @Test
    void onlyAMemberThatTheCodeNamesIsPromised() throws IOException {
        assertThat(changes("Call `Pool.open`, and clear it.", "public void open() {} public void clear() {}", ""))
                .containsExactly("gone: a.Pool open(): void");
    }

    @Test
    void aTypeInAPromisedSignatureIsPromisedWithItsNamedMembers() throws IOException {
        String open = "public Lease open() { return null; } ";
        String before =
                open + "public interface Lease { int size(); int age(); } public interface Other { int size(); }";
        assertThat(changes("```java\nnew Pool().open().size();\n```", before, open + "public interface Lease {}"))
                .containsExactly("gone: a.Pool$Lease size(): int");
    }

    @Test
    void anEnumMayGrowUnlessTheDocsSwitchOverIt() throws IOException {
        String before = "public enum State { UP }";
        String after = "public enum State { UP, DOWN }";
        assertThat(changes("`Pool.State.UP`", before, after)).isEmpty();
        assertThat(changes("`Pool.State`: `case UP ->`", before, after))
                .containsExactly("new: a.Pool$State field DOWN");
    }

    @Test
    void aRecordMayGrowUnlessTheDocsCreateOrDeconstructIt() throws IOException {
        String before = "public record Size(int used) {}";
        String after = "public record Size(int used, int free) {}";
        assertThat(changes("`Pool.Size.used()`", before, after)).isEmpty();
        assertThat(changes("`new Pool.Size(1)`", before, after)).containsExactly("gone: a.Pool$Size new(int)");
        assertThat(changes("`case Pool.Size(int n)`", before, after))
                .containsExactly("gone: a.Pool$Size is taken apart as (int used)");
    }

    @Test
    void anInterfaceMayGrowUnlessTheDocsImplementIt() throws IOException {
        String before = "public interface Hook { void a(); void b(); }";
        String after = "public interface Hook { void a(); void b(); void c(); }";
        assertThat(changes("`Pool.Hook`", before, after)).isEmpty();
        assertThat(changes("`implements Pool.Hook`", before, after))
                .containsExactly("new: a.Pool$Hook c(): void has to be implemented");
    }
}
