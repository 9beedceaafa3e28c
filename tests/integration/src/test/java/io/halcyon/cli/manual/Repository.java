package io.halcyon.cli.manual;

import io.halcyon.core.testing.Modules;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The files of this repository, without build output.
final class Repository {
  static final Path ROOT = Modules.root();

  private static final Set<String> GENERATED = Set.of(".git", "target", "node_modules");

  private Repository() {}

  static List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            boolean generated =
                GENERATED.contains(ROOT.relativize(directory).getFileName().toString())
                    || directory.equals(ROOT.resolve("data"));
            return generated ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files.stream().sorted().toList();
  }

  /// Returns every Markdown file.
  static List<Page> pages() throws IOException {
    return files().stream()
        .filter(file -> file.toString().endsWith(".md"))
        .map(Page::read)
        .toList();
  }

  /// Returns the README and the pages under docs, without the decision records.
  static List<Page> manual() throws IOException {
    return pages().stream()
        .filter(page -> page.name().equals("README.md") || page.name().startsWith("docs/"))
        .filter(page -> !page.name().startsWith("docs/adr/"))
        .toList();
  }
}
