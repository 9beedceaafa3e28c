package io.halcyon.core.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The modules that the parent pom builds.
public final class Modules {
  private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

  private Modules() {}

  /// Returns the root of the repository, which contains the working directory.
  public static Path root() {
    for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.exists(at.resolve("LICENSE"))) {
        return at;
      }
    }
    throw new IllegalStateException("not inside the source tree");
  }

  /// Returns the modules' directories, relative to the root of the repository.
  public static List<String> names(Path root) throws IOException {
    return MODULE
        .matcher(Files.readString(root.resolve("pom.xml")))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /// Returns their Java files, tests apart.
  public static List<Path> mainSources(Path root) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String module : names(root)) {
      Path main = root.resolve(module).resolve("src/main/java");
      if (Files.isDirectory(main)) {
        try (Stream<Path> files = Files.walk(main)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    return sources;
  }
}
