package io.halcyon.cli.kv;

import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.transfer.ExportFormat;
import io.halcyon.cli.transfer.Exporter;
import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Leases.LeasedKeys;
import io.halcyon.client.ReadOptions;
import io.halcyon.client.Scan;
import io.halcyon.client.ScanPage;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "export",
    header = "Writes the pairs of a range to a JSONL or CSV file, from one snapshot.",
    description = "Pairs that are not text are written in base 64 (JSONL only).",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon kv export all.jsonl",
      "  halcyon kv export --prefix country/ countries.csv",
      "  halcyon kv export --prefix country/ --format spreadsheet for-excel.csv",
      "  halcyon kv export --prefix session/ - | gzip > sessions.jsonl.gz"
    })
final class ExportCommand implements Callable<Integer> {
  private static final int PAGE_PAIRS = 1_000;

  @Mixin private final KvOptions options;
  @Mixin private final ReadOptionsMixin read = new ReadOptionsMixin();
  @Mixin private final KeyRange range = new KeyRange();
  private final KvContext context;

  @Parameters(paramLabel = "FILE", description = "The file; - is standard output.")
  private String file = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "jsonl, csv (exact) or spreadsheet (CSV in which formulas such as =1+1 are text); by"
              + " default csv if the file's name ends in .csv, else jsonl.")
  private @Nullable ExportFormat format;

  ExportCommand(KvContext context) {
    this.context = context;
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() throws IOException {
    ExportFormat chosen = format == null ? ExportFormat.of(file) : format;
    Scan scan = range.scan(options).options(read.options(options)).pageSize(PAGE_PAIRS);
    try (var lease = options.connect();
        var progress = new Progress(context.terminal(), "records")) {
      HalcyonClient client = lease.client();
      ScanPage first = client.scanPage(scan.pageSize(1), new byte[0]);
      ReadOptions snapshot = ReadOptions.at(first.readTimestamp());
      LeasedKeys leased = client.leases().keys(range.keys(options), snapshot);
      Map<ByteBuffer, Long> deadlines = new HashMap<>();
      leased
          .keys()
          .forEach(
              key -> deadlines.merge(ByteBuffer.wrap(key.key()), key.expiresAtMillis(), Math::min));
      boolean expiryColumn =
          chosen != ExportFormat.JSONL
              && (!deadlines.isEmpty()
                  || anyExpires(client.scan(scan.options(snapshot).keysOnly()).iterator()));
      Iterator<Entry> pairs =
          entries(client, scan, first).map(pair -> withDeadline(pair, deadlines)).iterator();
      Exporter.Result result;
      // Only now, so that a refused export leaves an earlier file alone.
      try (Writer writer = open()) {
        result = Exporter.run(pairs, chosen, expiryColumn, writer, progress);
      }
      Duration took = progress.elapsed();
      progress.clear();
      context
          .terminal()
          .err()
          .printf(
              "%,d records (%s) in %.1f s%n",
              result.pairs(), ByteCount.show(result.bytes()), took.toMillis() / 1000.0);
      return 0;
    }
  }

  /// Returns the entries of a scan in the snapshot of its first page.
  private static Stream<Entry> entries(HalcyonClient client, Scan scan, ScanPage first) {
    if (!(scan.options() instanceof ReadOptions.MaxStaleness)) {
      return client.scan(scan.options(ReadOptions.at(first.readTimestamp()))).stream();
    }
    // Only a page's token lets followers serve a given snapshot.
    return Stream.iterate(
            Optional.of(first),
            Optional::isPresent,
            page ->
                page.filter(each -> !each.isLast())
                    .map(each -> client.scanPage(scan, each.nextPageToken())))
        .flatMap(page -> page.orElseThrow().entries().stream());
  }

  /// A file holds no leases, so a leased pair expires at its lease's deadline, as in a backup.
  private static Entry withDeadline(Entry pair, Map<ByteBuffer, Long> deadlines) {
    Long deadline = deadlines.get(ByteBuffer.wrap(pair.key()));
    return deadline == null || (pair.expiresAtMillis() != 0 && pair.expiresAtMillis() < deadline)
        ? pair
        : new Entry(pair.key(), pair.value(), pair.timestamp(), deadline);
  }

  private static boolean anyExpires(Iterator<Entry> keys) {
    while (keys.hasNext()) {
      if (keys.next().expiresAt().isPresent()) {
        return true;
      }
    }
    return false;
  }

  private Writer open() throws IOException {
    return file.equals("-")
        ? context.terminal().dataWriter()
        : Files.newBufferedWriter(Path.of(file));
  }
}
