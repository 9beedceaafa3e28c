package io.halcyon.cli.feed;

import com.google.protobuf.ByteString;
import io.halcyon.cli.connection.RouterOptions;
import io.halcyon.cli.connection.Timestamps;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlRow;
import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.FollowResponse;
import io.halcyon.router.feed.sink.FeedDirectory;
import io.halcyon.router.feed.sink.FeedLines;
import io.halcyon.router.feed.sink.FeedSegmenter;
import io.halcyon.router.feed.sink.FeedSink;
import io.halcyon.router.feed.sink.KafkaAddress;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "feed",
    header =
        "Streams every committed change to tables or keys, once and in order (change data"
            + " capture).",
    description = {
      "Runs until interrupted, across router and leader failovers and resharding. With "
          + "--to, running the same command again resumes the feed."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon feed orders customers",
      "  halcyon feed orders --initial-scan --before -o json",
      "  halcyon feed --prefix session/ -o json",
      "  halcyon feed orders --initial-scan --to /var/feeds/orders",
      "  halcyon feed orders --initial-scan --to kafka://broker:9092/orders",
      "  halcyon feed orders --initial-scan --destination events/orders"
    })
public final class FeedCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Mixin private RouterOptions connection = new RouterOptions();

  @Parameters(
      paramLabel = "TABLE",
      arity = "0..*",
      description = "Table names; DATABASE.SCHEMA.TABLE outside the default database.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Follow key-value pairs with this prefix; may be repeated.")
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "WHEN",
      defaultValue = "now",
      description =
          "now, a timestamp (1764000000000.3, 2026-01-31T12:00:00Z), or a position that an earlier"
              + " feed has printed (${DEFAULT-VALUE}).")
  private String from = "now";

  @Option(
      names = "--until",
      paramLabel = "WHEN",
      description = "Stop after all changes up to now, or up to a timestamp, have been emitted.")
  private @Nullable String until;

  @Option(names = "--initial-scan", description = "Emit all existing rows or pairs first.")
  private boolean initialScan;

  @Option(names = "--before", description = "Include the previous value with each change.")
  private boolean before;

  @Option(
      names = "--resolved",
      paramLabel = "TIME",
      defaultValue = "1s",
      description = "Interval between resolved timestamps (${DEFAULT-VALUE}).")
  private Duration progress = Duration.ZERO;

  @Option(
      names = "--to",
      paramLabel = "SINK",
      description = "A directory for files of JSON lines, or kafka://HOST:PORT/TOPIC.")
  private @Nullable String sink;

  @Option(
      names = "--destination",
      paramLabel = "NAME/PATH",
      description =
          "Have the cluster run the feed as a job, to a folder or topic of one of the routers'"
              + " destinations. The command exits at once, or with --until when the job ends.")
  private @Nullable String destination;

  @Option(
      names = "--kafka-config",
      paramLabel = "FILE",
      description = "Properties for Kafka's client: TLS, SASL, compression.")
  private @Nullable Path kafkaConfig;

  @Option(
      names = "--kafka-patience",
      paramLabel = "TIME",
      defaultValue = "12h",
      description =
          "How long to wait while Kafka is unavailable, at most 24h; the feed's history is"
              + " protected meanwhile (${DEFAULT-VALUE}).")
  private Duration kafkaTimeout = Duration.ZERO;

  @Option(
      names = "--file-time",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "With --to DIR: how long to write to one file (${DEFAULT-VALUE}).")
  private Duration fileTime = Duration.ZERO;

  public FeedCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (tables.isEmpty() && prefixes.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "name tables, or keys with --prefix (--prefix '' for all)");
    }
    if (destination != null
        && (sink != null
            || spec.commandLine().getParseResult().hasMatchedOption("--kafka-patience"))) {
      throw new ParameterException(
          spec.commandLine(), "--destination excludes --to and --kafka-patience");
    }
    if (kafkaConfig != null && !toKafka()) {
      throw new ParameterException(
          spec.commandLine(), "--kafka-config needs --to kafka://HOST:PORT/TOPIC");
    }
    if (kafkaTimeout.compareTo(ProtectedHistory.AGE_MAX) > 0) {
      throw new ParameterException(
          spec.commandLine(), "--kafka-patience: history can be protected for 24h at most");
    }
    try (HalcyonClient client = HalcyonClient.builder().routers(connection.routers()).build()) {
      FeedSpec feed = feed();
      Function<Feed, HlcTimestamp> end = end();
      String to = sink;
      if (destination != null) {
        submit(client, destination);
      } else if (to == null) {
        print(client, feed, end);
      } else if (to.contains("://")) {
        produce(client, feed, end, to);
      } else {
        keep(client, feed, end, Path.of(to));
      }
      return 0;
    }
  }

  private FeedSpec feed() {
    List<byte[]> keys =
        prefixes.stream().map(prefix -> prefix.getBytes(StandardCharsets.UTF_8)).toList();
    FeedSpec feed;
    try {
      feed = FeedSpec.of(tables, keys).progress(progress);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--resolved: " + e.getMessage());
    }
    feed = initialScan ? feed.withInitialScan() : feed;
    feed = before ? feed.withBefore() : feed;
    if (from.equals("now")) {
      return feed;
    }
    // Positions have neither a dot nor a colon.
    return from.matches("[0-9]+|.*[.:].*") ? feed.after(timestamp(from)) : feed.from(from);
  }

  private HlcTimestamp timestamp(String typed) {
    try {
      return Timestamps.read(typed);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
  }

  /// Returns a function that gives a feed's end timestamp. It is called after the first batch,
  /// because `now` refers to the cluster's clock.
  private Function<Feed, HlcTimestamp> end() {
    String wanted = until;
    if ("now".equals(wanted)) {
      String why = "the router is too old for --until now: upgrade it, or give a timestamp";
      return feed ->
          feed.openedAt().orElseThrow(() -> new HalcyonException(new Failure.Unsupported(why)));
    }
    HlcTimestamp end =
        wanted == null ? new HlcTimestamp(HlcTimestamp.MAX_PACKED) : timestamp(wanted);
    return _ -> end;
  }

  private void print(HalcyonClient client, FeedSpec spec, Function<Feed, HlcTimestamp> end) {
    Printer printer = new Printer(terminal, connection.format());
    boolean json = connection.format() == OutputFormat.JSON;
    try (Feed feed = client.feed(spec)) {
      Optional<FeedBatch> next = feed.next();
      while (next.isPresent()) {
        FeedBatch batch = next.get();
        if (json) {
          FollowResponse message = FeedBatches.message(batch);
          message
              .getEventsList()
              .forEach(event -> terminal.data().println(FeedLines.change(event)));
          batch.resolved().ifPresent(_ -> terminal.data().println(FeedLines.resolved(message)));
        } else {
          batch
              .events()
              .forEach(event ->
                  terminal.out().println(ControlCharacters.oneLine(FeedBatches.text(event))));
        }
        printer.end();
        if (isOver(batch, end.apply(feed))) {
          return;
        }
        next = feed.next();
      }
    }
  }

  private boolean isOver(FeedBatch batch, HlcTimestamp end) {
    if (batch.ended()) {
      terminal.err().println("the feed has ended: its tables have been dropped");
    }
    return batch.ended() || batch.resolved().filter(at -> at.compareTo(end) >= 0).isPresent();
  }

  private void keep(HalcyonClient client, FeedSpec spec, Function<Feed, HlcTimestamp> end, Path to)
      throws IOException {
    try (FeedSink kept = FeedDirectory.open(to, follows(spec));
        var protection =
            new SinkProtection(
                client,
                to.toRealPath() + fingerprint(spec),
                until != null,
                terminal.err()::println);
        Feed feed = client.feed(kept.position().isEmpty() ? spec : spec.from(kept.position()))) {
      FeedBatches.deliver(
          feed,
          new FeedSegmenter(kept, fileTime),
          batch -> isOver(batch, end.apply(feed)),
          protection::committed);
    }
  }

  private boolean toKafka() {
    return sink != null && sink.startsWith(KafkaAddress.SCHEME);
  }

  private void produce(
      HalcyonClient client, FeedSpec feed, Function<Feed, HlcTimestamp> end, String to)
      throws IOException {
    KafkaAddress kafka =
        KafkaAddress.parse(to)
            .orElseThrow(() ->
                new ParameterException(
                    spec.commandLine(), "--to takes a directory, or kafka://HOST:PORT/TOPIC"));
    try (var protection =
        new SinkProtection(
            client, to + fingerprint(feed), until != null, terminal.err()::println)) {
      new RetryingDelivery(
              client,
              kafka.opener(follows(feed), kafkaSettings(), kafkaTimeout),
              protection,
              new RetryingDelivery.Limits(kafkaTimeout, until == null),
              terminal.err()::println)
          .run(feed, (opened, batch) -> isOver(batch, end.apply(opened)));
    }
  }

  private Properties kafkaSettings() throws IOException {
    Properties settings = new Properties();
    if (kafkaConfig != null) {
      try (var text = new TextInput(Files.newInputStream(kafkaConfig))) {
        settings.load(text);
      }
    }
    return settings;
  }

  /// Has the cluster run the feed as a job.
  private void submit(HalcyonClient client, String to) {
    int slash = to.indexOf('/');
    List<String> options = new ArrayList<>();
    options.add("initial_scan = " + initialScan);
    options.add("before = " + before);
    options.add("from = " + QuotedLiteral.of(from));
    options.add("resolved = " + QuotedLiteral.of(DurationText.format(progress)));
    if (spec.commandLine().getParseResult().hasMatchedOption("--file-time")) {
      options.add("file_time = " + QuotedLiteral.of(DurationText.format(fileTime)));
    }
    if (until != null) {
      options.add("until = " + QuotedLiteral.of(until));
    }
    String statement =
        "CREATE FEED FOR%s%s TO %s %s WITH (%s)"
            .formatted(
                list(" TABLE ", tables, table -> QuotedName.joined(QuotedName.parts(table))),
                list(
                    " KEYS ",
                    prefixes,
                    prefix ->
                        QuotedLiteral.of(
                            "\\x"
                                + HexFormat.of()
                                    .formatHex(prefix.getBytes(StandardCharsets.UTF_8)))),
                QuotedName.of(slash < 0 ? to : to.substring(0, slash)),
                QuotedLiteral.of(slash < 0 ? "" : to.substring(slash + 1)),
                String.join(", ", options));
    SqlRow job = client.sql().withoutDeadline().query(statement).getFirst();
    int id = job.getInt("job_id");
    String status = job.getString("status");
    new Printer(terminal, connection.format())
        .single(Row.of("job", id).with("status", status), "job %d: %s".formatted(id, status));
  }

  private static String list(String keyword, List<String> items, Function<String, String> sql) {
    return items.isEmpty()
        ? ""
        : items.stream().map(sql).collect(Collectors.joining(", ", keyword, ""));
  }

  private static String fingerprint(FeedSpec spec) {
    return FeedLines.fingerprint(follows(spec));
  }

  private static String follows(FeedSpec spec) {
    return FeedLines.follows(
        spec.tables(),
        spec.keyPrefixes().stream().map(ByteString::copyFrom).toList(),
        spec.before());
  }
}
