package io.halcyon.cli.kv;

import io.halcyon.cli.output.Row;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "count",
    header = "Counts the keys of a range.",
    footerHeading = "%nExample:%n",
    footer = "  halcyon kv count --prefix country/")
final class CountCommand implements Callable<Integer> {
  @Mixin private final KvOptions options;

  @Mixin private KeyRange range = new KeyRange();

  CountCommand(KvContext context) {
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() {
    try (var connection = options.connect()) {
      long count = connection.client().count(range.keys(options));
      options.printer().single(Row.of("count", count), Long.toString(count));
      return 0;
    }
  }
}
