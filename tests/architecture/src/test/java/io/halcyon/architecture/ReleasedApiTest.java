package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavadocLikeBehaviorFilter;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Programs that follow a release's user manual still link and compile. For each release, a jar in
/// `released-api` holds the classes of the client, testkit and Testcontainers module that the
/// manual shows; CONTRIBUTING.md says how it is made.
class ReleasedApiTest {
  private static final Path RELEASED = Path.of("src", "test", "resources", "released-api");
  private static final Path TESTCONTAINERS =
      Path.of("..", "..", "clients", "testcontainers", "target", "classes");

  /// These expose the servers' own classes to Halcyon's tests.
  private static final List<String> NOT_IN_THE_MANUAL =
      List.of(
          "io.halcyon.testkit.EmbeddedCluster#admin()",
          "io.halcyon.testkit.EmbeddedCluster#ports()",
          "io.halcyon.testkit.EmbeddedCluster#router()",
          "io.halcyon.testkit.EmbeddedNode#config()",
          "io.halcyon.testkit.EmbeddedNode#running()",
          "io.halcyon.testkit.EmbeddedNode#start(io.halcyon.node.NodeConfig)");

  @TempDir Path directory;

  @SuppressWarnings("StreamResourceLeak") // JUnit closes it
  static Stream<Path> releases() throws IOException {
    return Files.list(RELEASED);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theApiHasOnlyGrown(Path release) throws IOException {
    assertThat(breaks(release, ofThisBuild(release, _ -> true))).isEmpty();
  }

  @Test
  void aRemovedClassIsNoticed() throws IOException {
    Path release = RELEASED.resolve("0.2.0.jar");
    Path build = ofThisBuild(release, name -> !name.matches(".*/(Scan|HalcyonContainer)\\.class"));
    assertThat(breaks(release, build))
        .contains("REMOVED CLASS", "io.halcyon.client.Scan", "HalcyonContainer");
  }

  /// Returns a jar with today's versions of the released classes.
  private Path ofThisBuild(Path release, Predicate<String> wanted) throws IOException {
    Path jar = directory.resolve("build.jar");
    try (ZipFile released = new ZipFile(release.toFile());
        URLClassLoader classes =
            new URLClassLoader(
                new URL[] {TESTCONTAINERS.toUri().toURL()}, getClass().getClassLoader());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String name : released.stream().map(ZipEntry::getName).filter(wanted).toList()) {
        try (InputStream in = classes.getResourceAsStream(name)) {
          if (in != null) {
            out.putNextEntry(new ZipEntry(name));
            var _ = in.transferTo(out);
          }
        }
      }
    }
    return jar;
  }

  /// Returns japicmp's report of the incompatible changes; empty if there are none.
  private static String breaks(Path release, Path build) {
    JarArchiveComparatorOptions comparison = new JarArchiveComparatorOptions();
    NOT_IN_THE_MANUAL.forEach(
        method -> comparison.getFilters().getExcludes().add(new JavadocLikeBehaviorFilter(method)));
    // The superclass of the container, whose library is not on this class path.
    comparison
        .getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(
            List.of(Pattern.compile("org\\.testcontainers\\..*")));
    List<JApiClass> broken =
        new ArrayList<>(
            new JarArchiveComparator(comparison)
                .compare(
                    new JApiCmpArchive(release.toFile(), "released"),
                    new JApiCmpArchive(build.toFile(), "build")));
    assertThat(broken).isNotEmpty();
    Options options = Options.newDefault();
    // Drops package-private members, which no program can use, and japicmp would count.
    new OutputFilter(options).filter(broken);
    broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
    options.setOutputOnlyModifications(true);
    return broken.isEmpty() ? "" : new StdoutOutputGenerator(options, broken).generate();
  }
}
