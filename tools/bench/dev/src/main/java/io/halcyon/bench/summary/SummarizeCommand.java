package io.halcyon.bench.summary;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `summarize`: tables from the results of earlier runs.
@Command(
    name = "summarize",
    mixinStandardHelpOptions = true,
    description = "Print a table from the results of earlier runs.")
public final class SummarizeCommand {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(
      name = "ratios",
      mixinStandardHelpOptions = true,
      description = "Compare systems; of repeated runs, the one with the median rate is shown.")
  void ratios(
      @Parameters(paramLabel = "FILE", description = "Written by --out of kv or transfer.")
          Path file,
      @Option(
              names = "--base",
              paramLabel = "LABEL",
              defaultValue = "etcd",
              description = "The system that the others are compared with (${DEFAULT-VALUE}).")
          String base)
      throws IOException {
    RatioTable.read(Files.readAllLines(file)).print(base, out());
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
