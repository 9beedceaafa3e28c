package io.halcyon.core.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Checks a committed file against the text that a test generates. With `-Dhalcyon.rewrite=true`,
/// it writes the file first.
public final class GeneratedFile {
  private static final String REWRITE = "halcyon.rewrite";

  private GeneratedFile() {}

  /// Fails unless the file has the expected content.
  public static void assertFresh(Path file, String expected) throws IOException {
    if (Boolean.getBoolean(REWRITE)) {
      Files.writeString(file, expected);
    }
    assertThat(file)
        .as("%s is stale: run this test with -D%s=true", file.getFileName(), REWRITE)
        .content(UTF_8)
        .isEqualTo(expected);
  }

  /// Like {@link #assertFresh}, for a page of docs/reference. The page starts with a comment that
  /// tells editors how to regenerate it.
  ///
  /// @param test the calling test, which runs in its module's directory
  public static void assertFreshReference(String page, Class<?> test, String markdown)
      throws IOException {
    Path root = Modules.root();
    String comment =
        """
        <!-- Generated; do not edit. To regenerate it:
        mvn -Dquick -pl %s -am test -Dtest=%s -D%s=true -Dsurefire.failIfNoSpecifiedTests=false -->
        """
            .formatted(
                root.relativize(Path.of("").toAbsolutePath()), test.getSimpleName(), REWRITE);
    assertFresh(root.resolve("docs/reference").resolve(page), comment + markdown);
  }
}
