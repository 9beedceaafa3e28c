package io.halcyon.clients.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// pgbench's TPC-B in the background. Each transaction writes its run, client and number into the
/// history, and pgbench's log says which of them were acknowledged.
final class Load implements AutoCloseable {
  private static final String SCRIPT =
      """
      \\set n :n + 1
      \\set aid random(1, 10000)
      \\set tid random(1, 10)
      \\set delta random(-5000, 5000)
      begin;
      update pgbench_accounts set abalance = abalance + :delta where aid = :aid;
      update pgbench_tellers set tbalance = tbalance + :delta where tid = :tid;
      update pgbench_branches set bbalance = bbalance + :delta where bid = 1;
      insert into pgbench_history (tid, bid, aid, delta, mtime, filler)
        values (:tid, 1, :aid, :delta, now(), :run || '/' || :client_id || '/' || :n);
      commit;
      """;

  private final Path directory;
  private final int run;
  private final Process process;

  /// Runs until the server refuses its writes.
  Load(Path parent, int run, String uri) throws IOException {
    this.directory = Files.createDirectory(parent.resolve("load" + run));
    this.run = run;
    Files.writeString(directory.resolve("script.sql"), SCRIPT);
    String options =
        "-n -c 3 -R 40 -T 600 -f script.sql --log --log-prefix=log -D n=0 -D run=" + run;
    process =
        new ProcessBuilder(("pgbench " + options + " " + uri).split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
  }

  /// Waits for the end, and returns the marks of the acknowledged transactions.
  List<String> acknowledged() throws IOException, InterruptedException {
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the fence has ended pgbench").isTrue();
    List<String> marks = new ArrayList<>();
    Map<String, Integer> numbers = new HashMap<>();
    for (String line : Files.readAllLines(directory.resolve("log." + process.pid()))) {
      String[] fields = line.split(" ");
      int number = numbers.merge(fields[0], 1, Integer::sum);
      if (!fields[2].equals("failed")) {
        marks.add(run + "/" + fields[0] + "/" + number);
      }
    }
    assertThat(marks).as(Files.readString(directory.resolve("output"))).isNotEmpty();
    return marks;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
