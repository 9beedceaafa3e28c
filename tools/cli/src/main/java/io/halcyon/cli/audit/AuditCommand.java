package io.halcyon.cli.audit;

import io.halcyon.cli.output.Terminal;
import io.halcyon.core.file.StrictFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the audit records of logs, and reports gaps in their numbers.
@Command(
    name = "audit",
    header =
        "Prints the audit trail in routers' logs; exit code 1 if records are missing or conflict.",
    description =
        "Reads text and JSON logs, and prints their audit records unchanged. Then reports each "
            + "router's range of numbers, and its gaps, on standard error.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon audit data/cluster --where class=ROLE",
      "  kubectl logs -l app.kubernetes.io/component=router --tail=-1 | halcyon audit -"
    })
public final class AuditCommand implements Callable<Integer> {
  private final Terminal terminal;
  private final Map<String, RouterTrail> trails = new LinkedHashMap<>();

  // For each router, whether its last record was printed, which its continuations follow.
  private final Map<String, Boolean> printedLast = new HashMap<>();

  @Parameters(
      arity = "1..*",
      paramLabel = "LOG",
      description = "A file, a directory whose *.log files are read, or - for standard input.")
  private List<Path> logs = new ArrayList<>();

  @Option(
      names = "--where",
      paramLabel = "FIELD=VALUE",
      description = "Prints only the records in which this field has this value. Repeatable.")
  private Map<String, String> where = new HashMap<>();

  public AuditCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    for (Path log : logs) {
      if (log.toString().equals("-")) {
        read(terminal.in());
        continue;
      }
      for (Path file : files(log)) {
        try (InputStream in = Files.newInputStream(file)) {
          read(in);
        }
      }
    }
    if (trails.isEmpty()) {
      terminal.report("error: these logs have no audit records");
      return 1;
    }
    terminal.flush();
    trails.forEach((router, trail) -> terminal.report("router " + router + ": " + trail.summary()));
    return trails.values().stream().allMatch(RouterTrail::isIntact) ? 0 : 1;
  }

  private static List<Path> files(Path log) throws IOException {
    if (!StrictFiles.isDirectory(log)) {
      return List.of(log);
    }
    return StrictFiles.list(log).stream()
        .filter(f -> f.toString().endsWith(".log"))
        .sorted()
        .toList();
  }

  private void read(InputStream in) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    for (String text = lines.readLine(); text != null; text = lines.readLine()) {
      AuditLine line = AuditLine.parse(text);
      if (line != null
          && trails.computeIfAbsent(line.router(), _ -> new RouterTrail()).add(line)
          && isSelected(line)) {
        terminal.out().println(text);
      }
    }
  }

  private boolean isSelected(AuditLine line) {
    boolean selected =
        (line.get("message").equals("continued") && printedLast.getOrDefault(line.router(), false))
            || where.entrySet().stream().allMatch(f -> line.get(f.getKey()).equals(f.getValue()));
    printedLast.put(line.router(), selected);
    return selected;
  }
}
