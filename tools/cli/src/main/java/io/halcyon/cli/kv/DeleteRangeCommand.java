package io.halcyon.cli.kv;

import io.halcyon.cli.output.Row;
import io.halcyon.client.DeleteRangeResult;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "delete-range",
    header = "Deletes all keys of a range, atomically.",
    footerHeading = "%nExample:%n",
    footer = "  halcyon kv delete-range --prefix session/ --previous")
final class DeleteRangeCommand implements Callable<Integer> {
  @Mixin private final KvOptions options;

  @Mixin private KeyRange range = new KeyRange();
  @Mixin private WriteOptionsMixin writeOptions = new WriteOptionsMixin();

  @Option(names = "--all", description = "Allow a range without bounds: every key.")
  private boolean all;

  DeleteRangeCommand(KvContext context) {
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() {
    var keys = range.keys(options);
    if (keys.start().length == 0 && keys.end().length == 0 && !all) {
      throw options.wrong(
          "name a range with --prefix, --from or --to; or --all to delete every key");
    }
    try (var connection = options.connect()) {
      DeleteRangeResult result =
          connection.client().deleteRange(keys, writeOptions.options(options));
      result.previous().forEach(entry -> WriteOptionsMixin.printPrevious(entry, options));
      options
          .printer()
          .single(
              Row.of("deleted", result.deleted()).with("timestamp", result.timestamp()),
              "deleted " + result.deleted() + " at " + result.timestamp());
      return 0;
    }
  }
}
