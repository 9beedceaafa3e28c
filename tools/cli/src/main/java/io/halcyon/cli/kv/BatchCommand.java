package io.halcyon.cli.kv;

import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.output.Row;
import io.halcyon.client.BatchResult;
import io.halcyon.client.Write;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "batch",
    header = "Writes several keys in one request.",
    description = {
      "Each write is `put KEY VALUE`, `delete KEY` or `increment KEY [DELTA]`. Without "
          + "arguments, writes are read from standard input, one per line. The batch is "
          + "atomic. It is fastest on a single shard: give the keys a common hash tag, "
          + "{like-this}."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon kv batch 'put {a}/x 1' 'put {a}/y 2' 'delete {a}/z'",
      "  halcyon kv batch < writes.txt"
    })
final class BatchCommand implements Callable<Integer> {
  private static final int WRITES_MAX = 10_000;

  @Mixin private final KvOptions options;
  private final KvContext context;

  @Parameters(arity = "0..*", paramLabel = "WRITE", description = "Writes, each one argument.")
  private List<String> writes = List.of();

  BatchCommand(KvContext context) {
    this.context = context;
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() throws IOException {
    List<Write> parsed = (writes.isEmpty() ? lines() : writes).stream().map(this::parse).toList();
    if (parsed.isEmpty()) {
      throw options.wrong("a batch needs at least one write");
    }
    try (var lease = options.connect()) {
      BatchResult result = lease.client().batch(parsed);
      options
          .printer()
          .single(
              Row.of("writes", parsed.size())
                  .with("shards", result.shards())
                  .with("timestamp", result.timestamp()),
              "OK at "
                  + result.timestamp()
                  + (result.shards() == 1
                      ? ", on one shard"
                      : ", on " + result.shards() + " shards"));
      return 0;
    }
  }

  private List<String> lines() throws IOException {
    var reader = new TextInput(context.terminal().in());
    List<String> lines = new ArrayList<>();
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      if (!line.isBlank()) {
        lines.add(line);
      }
      if (lines.size() > WRITES_MAX) {
        throw options.wrong(
            "a batch has at most " + WRITES_MAX + " writes; see `halcyon kv import` for more");
      }
    }
    return lines;
  }

  private Write parse(String line) {
    String[] words = line.strip().split("\\s+", 3);
    if (words.length == 3 && words[0].equals("put")) {
      return Write.put(options.read(words[1]), options.read(words[2]));
    }
    if (words.length == 2 && words[0].equals("delete")) {
      return Write.delete(options.read(words[1]));
    }
    if (words.length >= 2 && words[0].equals("increment")) {
      try {
        long delta = words.length == 2 ? 1 : Long.parseLong(words[2]);
        return Write.increment(options.read(words[1]), delta);
      } catch (NumberFormatException e) {
        throw options.wrong("not a number: " + words[2]);
      }
    }
    throw options.wrong(
        "not a write: "
            + line
            + " (write `put KEY VALUE`, `delete KEY` or `increment KEY [DELTA]`)");
  }
}
