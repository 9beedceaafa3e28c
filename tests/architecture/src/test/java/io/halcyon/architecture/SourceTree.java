package io.halcyon.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.halcyon.core.testing.Modules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The modules of this repository: which may depend on which, their classes and their sources.
final class SourceTree {
  static final Path ROOT = Modules.root();

  /// The direct dependencies that each module may have. It may also use their dependencies.
  static final Map<String, Set<String>> ALLOWED =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("proto", Set.of()),
              Map.entry("lib/core", Set.of()),
              Map.entry("lib/certificates", Set.of("lib/core")),
              Map.entry("lib/rpc", Set.of("lib/core", "proto")),
              Map.entry("lib/txn", Set.of("lib/core")),
              Map.entry("lib/txn-wire", Set.of("proto", "lib/txn")),
              Map.entry("raft-storage", Set.of("proto", "lib/txn")),
              Map.entry("sql/syntax", Set.of("lib/core")),
              Map.entry("sql/runtime", Set.of("sql/syntax")),
              Map.entry("sql/planner", Set.of("sql/runtime")),
              Map.entry("sql/engine", Set.of("sql/planner")),
              Map.entry("node", Set.of("lib/rpc", "lib/txn-wire", "raft-storage", "sql/runtime")),
              Map.entry("router", Set.of("lib/txn-wire", "sql/engine", "tools/backup")),
              Map.entry("clients/java", Set.of("lib/rpc")),
              Map.entry(
                  "clients/testkit", Set.of("lib/certificates", "node", "router", "clients/java")),
              Map.entry("clients/testcontainers", Set.of("clients/java")),
              Map.entry("tools/backup", Set.of("lib/rpc")),
              Map.entry("tools/checker", Set.of("lib/core")),
              Map.entry("tools/verify", Set.of("clients/java", "tools/checker")),
              Map.entry("tools/chaos", Set.of("tools/verify")),
              Map.entry("tools/bench", Set.of("clients/java")),
              Map.entry("tools/bench/dev", Set.of("sql/syntax", "tools/bench", "tools/chaos")),
              Map.entry("tools/cli", Set.of("clients/testkit", "tools/bench", "tools/chaos"))));

  /// The modules that contain only tests. They may use any other module.
  static final List<String> TEST_MODULES =
      List.of(
          "tests/architecture",
          "tests/cluster",
          "tests/simulation",
          "tests/integration",
          "tests/client-suites",
          "chaos-tests");

  private static final Map<String, List<JavaClass>> BY_MODULE = new TreeMap<>();
  private static final Map<String, String> MODULE_OF = new HashMap<>();

  /// All written classes of all modules: the generated ones, which follow no rules, are left out.
  static final JavaClasses WRITTEN;

  static {
    // One import: an import for each module would read the classes of its dependencies again.
    JavaClasses all =
        new ClassFileImporter()
            .importPaths(
                ALLOWED.keySet().stream()
                    .map(SourceTree::classFolder)
                    .filter(Files::isDirectory)
                    .toList());
    for (JavaClass type : all) {
      Path file = Path.of(type.getSource().orElseThrow().getUri());
      String module =
          ALLOWED.keySet().stream()
              .filter(candidate -> file.startsWith(classFolder(candidate)))
              .findAny()
              .orElseThrow();
      MODULE_OF.put(type.getName(), module);
      BY_MODULE.computeIfAbsent(module, _ -> new ArrayList<>()).add(type);
    }
    WRITTEN =
        all.that(
            DescribedPredicate.describe(
                "are not generated", type -> !moduleOf(type).equals("proto")));
  }

  private SourceTree() {}

  /// Returns the modules that `module` may use, directly or transitively.
  static Set<String> visibleFrom(String module) {
    Set<String> visible = new TreeSet<>();
    Deque<String> pending = new ArrayDeque<>(ALLOWED.getOrDefault(module, Set.of()));
    while (!pending.isEmpty()) {
      String next = pending.remove();
      if (visible.add(next)) {
        pending.addAll(ALLOWED.getOrDefault(next, Set.of()));
      }
    }
    return visible;
  }

  /// Returns the directories of all modules, relative to the root.
  static List<String> modules() {
    return Stream.concat(ALLOWED.keySet().stream(), TEST_MODULES.stream()).toList();
  }

  /// Returns the modules whose classes are there.
  static Set<String> compiledModules() {
    return BY_MODULE.keySet();
  }

  static Iterable<JavaClass> classesOf(String module) {
    return BY_MODULE.getOrDefault(module, List.of());
  }

  private static Path classFolder(String module) {
    return ROOT.resolve(module).resolve("target/classes");
  }

  /// Returns the module of a class by name; empty if it is not Halcyon's.
  static String moduleOf(JavaClass type) {
    JavaClass element = type.getBaseComponentType();
    return MODULE_OF.getOrDefault(element.getName(), "");
  }

  /// Returns all source files of all modules, tests apart.
  static List<Path> sources() {
    return javaFiles("src/main/java");
  }

  static List<Path> tests() {
    return javaFiles("src/test/java");
  }

  private static List<Path> javaFiles(String folder) {
    List<Path> sources = new ArrayList<>();
    for (String module : modules()) {
      Path directory = ROOT.resolve(module).resolve(folder);
      if (Files.isDirectory(directory)) {
        try (Stream<Path> files = Files.walk(directory)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }
    }
    return sources;
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
