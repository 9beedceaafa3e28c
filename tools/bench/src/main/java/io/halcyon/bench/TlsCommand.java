package io.halcyon.bench;

import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import io.halcyon.client.AsyncClient;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `bench tls`: measures the cost of encryption. The load alternates between two clusters in this
/// process, one with TLS. The metric is the process's CPU time per operation, which a busy machine
/// does not distort.
@Command(
    name = "tls",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Compare the CPU time of operations with and without TLS, in this process.")
final class TlsCommand implements java.util.concurrent.Callable<Integer> {
  private static final byte[] VALUE = new byte[100];
  private static final int KEYS = 10_000;
  private static final List<Column> COLUMNS =
      List.of(
          Column.number("round", "%d"),
          Column.number("put, CPU us/op", "%.0f"),
          Column.number("with TLS", "%.0f"),
          Column.number("get, CPU us/op", "%.0f"),
          Column.number("with TLS", "%.0f"));

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--rounds", description = "Rounds for each cluster; the first ones warm up.")
  private int rounds = 6;

  @Option(names = "--operations", description = "Operations in each round.")
  private int operations = 20_000;

  @Option(names = "--outstanding", description = "Concurrent operations.")
  private int outstanding = 32;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Table table = new Table(spec.commandLine().getOut(), COLUMNS);
    try (EmbeddedCluster plain = Halcyon.cluster(3).shards(1).start();
        EmbeddedCluster secured = Halcyon.cluster(3).shards(1).tls().start()) {
      for (int round = 1; round <= rounds; round++) {
        table.row(
            round,
            micros(plain.client().async(), true),
            micros(secured.client().async(), true),
            micros(plain.client().async(), false),
            micros(secured.client().async(), false));
      }
    }
    return 0;
  }

  private double micros(AsyncClient client, boolean puts) throws InterruptedException {
    Semaphore free = new Semaphore(outstanding);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    double before = ProcessUsage.self().cpuSeconds();
    for (int i = 0; i < operations; i++) {
      free.acquire();
      String name = "key" + i % KEYS;
      CompletableFuture<?> operation =
          puts
              ? client.put(name.getBytes(java.nio.charset.StandardCharsets.UTF_8), VALUE)
              : client.get(name);
      var _ =
          operation.whenComplete((_, failed) -> {
            if (failed != null) {
              failure.set(failed);
            }
            free.release();
          });
    }
    free.acquire(outstanding);
    if (failure.get() != null) {
      throw new IllegalStateException("an operation failed", failure.get());
    }
    return (ProcessUsage.self().cpuSeconds() - before) * 1e6 / operations;
  }
}
