package io.halcyon.cli.kv;

import io.halcyon.cli.dataset.DataSet;
import io.halcyon.cli.input.EncodingOption;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.transfer.FileFormat;
import io.halcyon.cli.transfer.ImportOptions;
import io.halcyon.cli.transfer.Importer;
import io.halcyon.cli.transfer.KeyColumn;
import io.halcyon.cli.transfer.Pair;
import io.halcyon.cli.transfer.PairSource;
import io.halcyon.cli.transfer.PairSources;
import io.halcyon.core.file.StrictFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "import",
    header = "Writes the records of a JSON or CSV file, or of a built-in data set.",
    description = {
      "A record is either a pair with the fields `key` and `value`, as written by "
          + "`export`, or any object or row: then --key names the key field, and the whole "
          + "record is stored as JSON. Imports are idempotent. A failed import prints the "
          + "line to resume from (--from-line).",
      "",
      "JSON is one object a line, or an array of objects. The header of a CSV file is the first row",
      "that names the key's column, in any letter case; titles above it and empty rows are skipped.",
      "Its delimiter is a comma, semicolon, tab or |, or what a first line `sep=` declares."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon kv import backup.jsonl",
      "  halcyon kv import cities.csv --key id --key-prefix city/",
      "  halcyon kv import from-excel.csv --key id --encoding WIN1252",
      "  halcyon kv import --dataset unicode      (some 150,000 records)",
      "  zcat pairs.jsonl.gz | halcyon kv import -"
    })
final class ImportCommand implements Callable<Integer> {
  // Generous, because a record may queue behind thousands of others and then wait for a leader
  // election.
  private static final Duration RECORD_TIMEOUT = Duration.ofMinutes(1);

  @Mixin private final KvOptions options;
  @Mixin private final EncodingOption encoding = new EncodingOption();
  private final KvContext context;

  @Parameters(arity = "0..1", paramLabel = "FILE", description = "The file; - is standard input.")
  private @Nullable String file;

  @Option(
      names = "--dataset",
      paramLabel = "NAME",
      description = "Instead of a file: ${COMPLETION-CANDIDATES}.")
  private @Nullable DataSet dataSet;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "${COMPLETION-CANDIDATES}; by default detected from the file's name or content.")
  private @Nullable FileFormat format;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description =
          "CSV field delimiter: one character, or `tab`; by default detected from the " + "header.")
  private @Nullable String delimiter;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description = "The line of the CSV header; what is above it is skipped.")
  private long headerLine;

  @Option(names = "--key", paramLabel = "FIELD", description = "The field that becomes the key.")
  private @Nullable String keyField;

  @Option(
      names = "--key-prefix",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Prefix added to each key.")
  private String keyPrefix = "";

  @Option(
      names = "--from-line",
      paramLabel = "N",
      defaultValue = "1",
      description = "Skip what is before this line.")
  private long fromLine;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "Time to live of the imported keys, unless a record expires sooner.")
  private @Nullable String ttl;

  ImportCommand(KvContext context) {
    this.context = context;
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if ((file == null) == (dataSet == null)) {
      throw options.wrong("give either a FILE or --dataset");
    }
    Duration life = ttl == null ? Duration.ZERO : options.duration("--ttl", ttl);
    try (var lease = options.connect(RECORD_TIMEOUT);
        PairSource source = open();
        var progress = new Progress(context.terminal(), "records")) {
      var importer = new Importer(lease.client().async(), life, progress);
      Importer.Result result = importer.run(source, fromLine);
      Duration took = progress.elapsed();
      progress.clear();
      report(result, took);
      return result.problem() == null ? 0 : 1;
    }
  }

  private PairSource open() throws IOException {
    if (dataSet != null) {
      return PairSources.of(
          dataSet
              .records()
              .map(each ->
                  new Pair(
                      (keyPrefix + each.key()).getBytes(StandardCharsets.UTF_8),
                      each.value().getBytes(StandardCharsets.UTF_8)))
              .iterator(),
          -1);
    }
    String name = file == null ? "-" : file;
    ImportOptions how =
        new ImportOptions(
            format == null ? FileFormat.of(name).orElse(null) : format,
            new KeyColumn(keyField, keyPrefix),
            delimiter == null ? null : delimiter(delimiter),
            headerLine,
            fromLine,
            note -> context.terminal().report("note: " + note));
    if (name.equals("-")) {
      return PairSources.open(new TextInput(context.terminal().in(), encoding.charset()), -1, how);
    }
    Path path = Path.of(name);
    if (!StrictFiles.isRegularFile(path)) {
      throw options.wrong("no such file: " + path);
    }
    return PairSources.open(
        new TextInput(Files.newInputStream(path), encoding.charset()), Files.size(path), how);
  }

  private char delimiter(String typed) {
    String text = typed.equalsIgnoreCase("tab") || typed.equals("\\t") ? "\t" : typed;
    if (text.length() != 1 || "\"\r\n".contains(text)) {
      throw options.wrong("--delimiter is one character other than a quote or a line end, or tab");
    }
    return text.charAt(0);
  }

  private void report(Importer.Result result, Duration took) {
    double seconds = Math.max(took.toMillis(), 1) / 1000.0;
    options
        .printer()
        .single(
            Row.of("records", result.pairs())
                .with("bytes", result.bytes())
                .with("millis", took.toMillis())
                .with("failedLine", result.problem() == null ? null : result.failedLine())
                .with("problem", result.problem())
                .with("expired", result.expired()),
            "%,d records (%s) in %.1f s, %,d/s"
                .formatted(
                    result.pairs(),
                    ByteCount.show(result.bytes()),
                    seconds,
                    (long) (result.pairs() / seconds)));
    if (result.expired() > 0) {
      context
          .terminal()
          .report("note: %,d records have expired, and are left out".formatted(result.expired()));
    }
    if (result.problem() != null) {
      context.terminal().report("error: " + result.problem());
      context
          .terminal()
          .err()
          .println(
              "Everything before line "
                  + result.failedLine()
                  + " is written; resume with --from-line "
                  + result.failedLine());
    }
  }
}
