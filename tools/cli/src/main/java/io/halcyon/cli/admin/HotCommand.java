package io.halcyon.cli.admin;

import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.ReplicaStatus;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Lists the most frequently accessed keys of a cluster.
@Command(
    name = "hot",
    header = "Lists the hot keys of the last 30 seconds.",
    description = {
      "A key is served by a single shard, so adding shards does not help a hot key: "
          + "spread its writes over several keys, or cache its reads. `halcyon admin shard "
          + "list` shows the load of each shard. Rates are sampled from single-key requests; "
          + "range reads are not counted."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  halcyon admin hot", "  halcyon admin hot -o json"})
final class HotCommand implements Callable<Integer> {
  private static final int KEYSPACE_BYTES = 1;

  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  HotCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  private record Hot(ReplicaStatus replica, KeyLoad key) {
    Row row(OutputFormat format) {
      double part = key.getRate() / replica.getLoad().getRate();
      Row row =
          Row.of("shard", "s" + replica.getShard()).with("requests/s", Math.round(key.getRate()));
      row.with("of the shard", "%.0f %%".formatted(100 * part));
      byte[] stored = key.getKey().toByteArray();
      if (!key.getName().isEmpty() && format != OutputFormat.JSON) {
        row.with("key", key.getName());
      } else if (stored[0] == StoredKey.SQL) {
        row.with("row", key.getName().isEmpty() ? null : key.getName());
        row.with("table", ByteBuffer.wrap(stored).getInt(KEYSPACE_BYTES));
        Bytes.TEXT.add(row, "key", tail(stored, StoredKey.SQL_PREFIX_BYTES));
      } else {
        Bytes.TEXT.add(row, "key", tail(stored, KEYSPACE_BYTES));
      }
      return row;
    }

    private static byte[] tail(byte[] stored, int from) {
      return Arrays.copyOfRange(stored, from, stored.length);
    }
  }

  @Override
  public Integer call() {
    try (var admin = options.connect()) {
      List<Row> rows =
          admin.cluster().getReplicasList().stream()
              .flatMap(HotCommand::keys)
              .sorted(Comparator.comparingDouble((Hot hot) -> hot.key().getRate()).reversed())
              .map(hot -> hot.row(options.format()))
              .toList();
      if (rows.isEmpty()) {
        terminal.err().println("no hot keys");
      }
      new Printer(terminal, options.format()).rows(rows);
      return 0;
    }
  }

  private static Stream<Hot> keys(ReplicaStatus replica) {
    return replica.getLoad().getHotKeysList().stream().map(key -> new Hot(replica, key));
  }
}
