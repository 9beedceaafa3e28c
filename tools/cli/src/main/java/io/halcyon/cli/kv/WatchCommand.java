package io.halcyon.cli.kv;

import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.client.KeyRange;
import io.halcyon.client.RangeWatch;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchBatch;
import io.halcyon.client.WatchEvent;
import io.halcyon.client.WatchSpec;
import io.halcyon.core.hlc.HlcTimestamp;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    header = "Prints changes as they happen, without gap or duplicate.",
    description = "Runs until interrupted, across router and leader failovers.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon kv watch counter",
      "  halcyon kv watch --prefix session/ -o json",
      "  halcyon kv watch counter --after 1764000000000.3 --count 1"
    })
final class WatchCommand implements Callable<Integer> {
  private static final Duration FOREVER = Duration.ofDays(36_500);

  @Mixin private final KvOptions options;
  private final KvContext context;

  @Parameters(paramLabel = "KEY", description = "A key, or a key prefix with --prefix.")
  private String key = "";

  @Option(names = "--prefix", description = "Watch all keys that begin with KEY.")
  private boolean prefix;

  @Option(
      names = "--after",
      paramLabel = "TIMESTAMP",
      description = "Start after this timestamp. Default: now.")
  private @Nullable String after;

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "0",
      description = "End after N changes (${DEFAULT-VALUE}: never).")
  private long count;

  @Option(
      names = "--to",
      paramLabel = "END",
      description = "Watch the keys from KEY to before END.")
  private @Nullable String to;

  @Option(names = "--previous", description = "Show the value that each change replaces.")
  private boolean previous;

  WatchCommand(KvContext context) {
    this.context = context;
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() {
    byte[] raw = options.read(key);
    WatchSpec spec = prefix ? WatchSpec.prefix(raw) : WatchSpec.key(raw);
    if (after != null) {
      spec = spec.after(ReadOptionsMixin.timestamp(after, options));
    }
    if (to != null || previous) {
      followRange(range(raw), spec.after());
      return 0;
    }
    try (var lease = options.connect();
        Watch watch = lease.client().watch(spec)) {
      if (context.terminal().interactive()) {
        context.terminal().err().println("watching " + key + " (end with Ctrl-C)");
      }
      follow(watch);
      return 0;
    }
  }

  private void follow(Watch watch) {
    Printer printer = options.printer();
    long seen = 0;
    Optional<WatchBatch> batch = watch.next();
    while (batch.isPresent()) {
      for (WatchEvent event : batch.get().events()) {
        print(printer, event, Optional.empty());
        seen++;
        if (count > 0 && seen >= count) {
          return;
        }
      }
      batch = watch.next();
    }
  }

  private KeyRange range(byte[] start) {
    if (to == null) {
      return prefix ? KeyRange.prefix(start) : KeyRange.key(start);
    }
    if (prefix) {
      throw options.wrong("--prefix excludes --to");
    }
    return new KeyRange(start, options.read(to));
  }

  private void followRange(KeyRange range, HlcTimestamp from) {
    Printer printer = options.printer();
    try (var lease = options.connect();
        RangeWatch watch = lease.client().watchRange(range, from)) {
      long seen = 0;
      for (var changes = watch.poll(FOREVER); !changes.isEmpty(); changes = watch.poll(FOREVER)) {
        for (RangeWatch.Change change : changes) {
          print(printer, change.event(), previous ? change.previous() : Optional.empty());
          seen++;
          if (seen == count) {
            return;
          }
        }
      }
    }
  }

  private void print(Printer printer, WatchEvent event, Optional<byte[]> replaced) {
    Bytes form = options.bytes();
    Row row = new Row();
    replaced.ifPresent(value -> form.add(row, "previous", value));
    String was = replaced.map(value -> "  was " + form.show(value)).orElse("");
    switch (event) {
      case WatchEvent.Put put -> {
        row.with("kind", "put");
        form.add(row, "key", put.key());
        form.add(row, "value", put.value());
        printer.single(
            row.with("timestamp", put.timestamp()),
            put.timestamp()
                + "  put     "
                + form.show(put.key())
                + "  "
                + form.show(put.value())
                + was);
      }
      case WatchEvent.Deleted gone -> {
        row.with("kind", "delete");
        form.add(row, "key", gone.key());
        printer.single(
            row.with("timestamp", gone.timestamp()),
            gone.timestamp() + "  delete  " + form.show(gone.key()) + was);
      }
    }
  }
}
