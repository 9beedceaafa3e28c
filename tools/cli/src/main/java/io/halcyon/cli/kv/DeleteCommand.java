package io.halcyon.cli.kv;

import io.halcyon.cli.output.Row;
import io.halcyon.client.DeleteRangeResult;
import io.halcyon.client.DeleteResult;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.WriteOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    aliases = "del",
    header = "Deletes a key.",
    footerHeading = "%nExample:%n",
    footer = "  halcyon kv delete greeting")
final class DeleteCommand implements Callable<Integer> {
  @Mixin private final KvOptions options;

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private WriteOptionsMixin writeOptions = new WriteOptionsMixin();

  DeleteCommand(KvContext context) {
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() {
    try (var lease = options.connect()) {
      DeleteResult result = delete(lease.client());
      options
          .printer()
          .single(
              Row.of("existed", result.existed()).with("timestamp", result.timestamp()),
              result.existed()
                  ? "deleted at " + result.timestamp()
                  : "there was nothing to delete");
      return 0;
    }
  }

  private DeleteResult delete(HalcyonClient client) {
    WriteOptions write = writeOptions.options(options);
    if (write.equals(WriteOptions.DEFAULT)) {
      return client.delete(options.read(key));
    }
    DeleteRangeResult result = client.delete(options.read(key), write);
    result.previous().forEach(entry -> WriteOptionsMixin.printPrevious(entry, options));
    return new DeleteResult(result.deleted() > 0, result.timestamp());
  }
}
