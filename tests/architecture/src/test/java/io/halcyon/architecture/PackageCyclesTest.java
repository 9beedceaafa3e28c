package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// No package depends on itself through others. Dependencies are the imports and qualified names in
/// the sources, which are much quicker to read than the class files.
class PackageCyclesTest {
  private static final Pattern PACKAGE = Pattern.compile("package io\\.halcyon\\.([\\w.]+);");
  private static final Pattern REFERENCE =
      Pattern.compile("(?<!\")io\\.halcyon\\.([a-z0-9.]+)\\.[A-Z@*]");

  private final Map<String, Set<String>> dependencies = new TreeMap<>();

  @Test
  void packagesHaveNoCycles() throws IOException {
    for (Path file : Modules.mainSources(Modules.root())) {
      addSource(Files.readString(file));
    }
    assertThat(dependencies.get("sql.parser")).contains("sql.ast");
    assertThat(cycles().values()).isEmpty();
  }

  @Test
  void importsAndQualifiedNamesCloseACycleButCommentsDoNot() {
    addSource("package io.halcyon.a;\nimport io.halcyon.b.B;");
    addSource("package io.halcyon.b;\nimport static io.halcyon.b.c.C.run;");
    addSource("package io.halcyon.b.c;\n/// See io.halcyon.a.A.");
    assertThat(cycles()).isEmpty();

    addSource("package io.halcyon.b.c;\nclass D extends io.halcyon.a.A {}");
    assertThat(cycles()).hasSize(3).containsEntry("a", "a -> b -> b.c -> a");
  }

  private void addSource(String source) {
    Matcher declared = PACKAGE.matcher(source);
    assertThat(declared.find()).as("a package in %s", source).isTrue();
    Set<String> used = dependencies.computeIfAbsent(declared.group(1), _ -> new TreeSet<>());
    source
        .lines()
        .filter(line -> line.contains("io.halcyon.") && !line.strip().startsWith("//"))
        .flatMap(line -> REFERENCE.matcher(line).results())
        .forEach(reference -> used.add(reference.group(1)));
    used.remove(declared.group(1));
  }

  /// Returns the shortest cycle through each package that is part of one.
  private Map<String, String> cycles() {
    Map<String, String> cycles = new TreeMap<>();
    for (String start : dependencies.keySet()) {
      String cycle = shortestPaths(start).get(start);
      if (cycle != null) {
        cycles.put(start, cycle);
      }
    }
    return cycles;
  }

  private Map<String, String> shortestPaths(String start) {
    Map<String, String> paths = new HashMap<>();
    Queue<String> pending = new ArrayDeque<>(List.of(start));
    while (!pending.isEmpty()) {
      String from = pending.remove();
      for (String to : dependencies.getOrDefault(from, Set.of())) {
        if (paths.putIfAbsent(to, paths.getOrDefault(from, start) + " -> " + to) == null) {
          pending.add(to);
        }
      }
    }
    return paths;
  }
}
