package docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Checkout;
import support.Processes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** The tag conventions and the report can be used alone, as CONTRIBUTING.md shows. */
class SmallCoreTest {
    private static final String VOLUME =
            """
            {"Volumes": [{"VolumeId": "vol-1", "Tags": [
              {"Key": "Name", "Value": "a.etcd-main.k8s.example.com"},
              {"Key": "k8s.io/etcd/main", "Value": "a/a,b,c"},
              {"Key": "k8s.io/role/master", "Value": "1"},
              {"Key": "KubernetesCluster", "Value": "k8s.example.com"}%s]}]}
            """;
    private static final String LATER_TAGS =
            """
            , {"Key": "k8s.io/role/control-plane", "Value": "1"},
              {"Key": "kubernetes.io/cluster/k8s.example.com", "Value": "owned"}
            """;

    @TempDir private Path folder;

    @Test
    void the_tags_compile_with_only_the_JDK() {
        compile(folder.toString(), RepositoryTest.javaFiles("lib/tags"));
    }

    @Test
    void the_example_reports_missing_tags_with_only_the_two_packages() throws Exception {
        String page = Files.readString(Checkout.root().resolve("CONTRIBUTING.md"));
        String script = page.split("```java\n")[1].split("```")[0];
        assertTrue(script.lines().count() <= 35, script);
        String[] packages =
                Pattern.compile("//SOURCES (\\S+)/package-info.java")
                        .matcher(script)
                        .results()
                        .map(source -> source.group(1))
                        .toArray(String[]::new);
        assertEquals(List.of("lib/report", "lib/tags"), List.of(packages));
        List<Path> sources = new ArrayList<>(RepositoryTest.javaFiles(packages));
        sources.add(Files.writeString(folder.resolve("MissingTags.java"), script));
        compile(jackson(), sources);

        Processes.Ended lacking = run(VOLUME.formatted(""));
        assertEquals(21, lacking.code(), lacking.err());
        JsonNode problems = new ObjectMapper().readTree(lacking.out()).get("problems");
        assertEquals(
                List.of(
                        "TAG_MISSING:kubernetes.io/cluster/k8s.example.com",
                        "TAG_MISSING:k8s.io/role/control-plane"),
                problems.findValuesAsString("code"));
        assertEquals(List.of("vol-1", "vol-1"), problems.findValuesAsString("resource"));

        Processes.Ended whole = run(VOLUME.formatted(LATER_TAGS));
        assertEquals(0, whole.code(), whole.out() + whole.err());
        assertEquals(21, run("{\"Volumes\": [{\"VolumeId\": \"vol-untagged\"}]}").code());
    }

    private void compile(String classPath, List<Path> sources) {
        List<String> args = new ArrayList<>(List.of("-cp", classPath, "-d", folder.toString()));
        sources.forEach(source -> args.add(source.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code =
                ToolProvider.getSystemJavaCompiler()
                        .run(null, errors, errors, args.toArray(String[]::new));
        assertEquals(0, code, errors.toString());
    }

    private Processes.Ended run(String volumes) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("volume.json"), volumes);
        return Processes.run(
                folder,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                folder + File.pathSeparator + jackson(),
                "MissingTags",
                "volume.json",
                "k8s.example.com",
                "main",
                "a/a,b,c");
    }

    private static String jackson() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.matches(".*/jackson-(annotations|core|databind)-[\\d.]+\\.jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
