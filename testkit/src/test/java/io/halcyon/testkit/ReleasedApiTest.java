package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that were compiled against the released client and testkit still link and compile.
/// `released-api.jar` holds their released classes and those that their signatures expose;
/// CONTRIBUTING.md says how it is made.
class ReleasedApiTest {
  private static final Path RELEASED = Path.of("src", "test", "resources", "released-api.jar");

  @TempDir Path directory;

  @Test
  void theApiHasOnlyGrown() throws IOException {
    assertThat(breaks(ofThisBuild(_ -> true))).isEmpty();
  }

  @Test
  void aRemovedClassIsNoticed() throws IOException {
    assertThat(breaks(ofThisBuild(name -> !name.equals("io/halcyon/client/Scan.class"))))
        .contains("REMOVED CLASS", "io.halcyon.client.Scan");
  }

  /// Returns a jar with today's versions of the released classes.
  private Path ofThisBuild(Predicate<String> wanted) throws IOException {
    Path jar = directory.resolve("build.jar");
    try (ZipFile released = new ZipFile(RELEASED.toFile());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String name : released.stream().map(ZipEntry::getName).filter(wanted).toList()) {
        try (InputStream in = ReleasedApiTest.class.getResourceAsStream("/" + name)) {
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
  private static String breaks(Path build) {
    List<JApiClass> broken =
        new ArrayList<>(
            new JarArchiveComparator(new JarArchiveComparatorOptions())
                .compare(
                    new JApiCmpArchive(RELEASED.toFile(), "released"),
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
