package io.halcyon.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.shell.Shell;
import io.halcyon.client.WriteOptions;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The key-value commands, as the process would run them.
@Tag("smoke")
class KvCommandsIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(2);

  @TempDir Path directory;

  private Run halcyon(String... words) {
    return piped("", words);
  }

  private Run piped(String input, String... words) {
    List<String> line = new ArrayList<>(List.of(words));
    line.add(2, "--router=" + CLUSTER.routerAddress());
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code;
    try (Terminal terminal =
        Terminal.of(new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, false)) {
      code = Run.execute(terminal, line.toArray(String[]::new));
    }
    return new Run(code, out.toString(UTF_8).strip(), err.toString(UTF_8).strip());
  }

  @Test
  void aWrittenKeyIsReadUntilItIsDeleted() {
    assertThat(halcyon("kv", "put", "get/a", "hällo").code()).isZero();
    assertThat(halcyon("kv", "get", "get/a").out()).isEqualTo("hällo");
    assertThat(halcyon("kv", "get", "get/a", "-o", "json").out())
        .startsWith("{\"key\":\"get/a\",\"value\":\"hällo\",\"timestamp\":\"");
    assertThat(halcyon("kv", "delete", "get/a").out()).startsWith("deleted at");
    Run absent = halcyon("kv", "get", "get/a");
    assertThat(absent.code()).isEqualTo(1);
    assertThat(absent.err()).isEqualTo("absent: get/a");
  }

  @Test
  void aBinaryKeyIsWrittenInHexadecimal() {
    assertThat(halcyon("kv", "put", "--hex", "ff00", "0001fe").code()).isZero();
    assertThat(halcyon("kv", "get", "--hex", "ff00").out()).isEqualTo("0001fe");
    assertThat(halcyon("kv", "get", "--base64", "/wA=").out()).isEqualTo("AAH+");
  }

  @Test
  void compareAndSetTellsWhatItFound() {
    assertThat(halcyon("kv", "cas", "cas/a", "1", "--absent").code()).isZero();
    Run refused = halcyon("kv", "cas", "cas/a", "2", "--expect", "x");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.out()).startsWith("not written: the key is 1 since");
    assertThat(halcyon("kv", "cas", "cas/a", "2", "--expect", "1").code()).isZero();
    assertThat(halcyon("kv", "get", "cas/a").out()).isEqualTo("2");
  }

  @Test
  void anEarlierSnapshotCanBeRead() {
    String first = halcyon("kv", "put", "at/a", "1").out().replace("OK at ", "");
    halcyon("kv", "put", "at/a", "2");
    assertThat(halcyon("kv", "get", "at/a", "--at", first).out()).isEqualTo("1");
    assertThat(halcyon("kv", "get", "at/a", "--max-staleness", "10s").code()).isBetween(0, 1);
  }

  @Test
  void numbersAreIncrementedAndTextIsNot() {
    assertThat(halcyon("kv", "increment", "inc/a").out()).isEqualTo("1");
    assertThat(halcyon("kv", "increment", "inc/a", "--", "-3").out()).isEqualTo("-2");
    assertThat(halcyon("kv", "increment", "inc/a", "44").out()).isEqualTo("42");
    halcyon("kv", "put", "inc/b", "text");
    Run refused = halcyon("kv", "increment", "inc/b");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).startsWith("error: the value is not a");
  }

  @Test
  void aScanIsInKeyOrderOverAllShards() {
    Run batch = piped("put scan/c 3\nput scan/a 1\n\nput scan/b 2\n", "kv", "batch");
    assertThat(batch.code()).as(batch.err()).isZero();
    assertThat(halcyon("kv", "scan", "scan/").out())
        .isEqualToNormalizingNewlines("KEY     VALUE\nscan/a  1\nscan/b  2\nscan/c  3");
    assertThat(halcyon("kv", "scan", "scan/", "--reverse", "--limit", "1", "--keys-only").out())
        .isEqualToNormalizingNewlines("KEY\nscan/c");
    assertThat(halcyon("kv", "multi-get", "scan/b", "scan/x").out())
        .isEqualToNormalizingNewlines("KEY     VALUE\nscan/b  2\nscan/x  -");
  }

  @Test
  void whatIsExportedCanBeImported() throws IOException {
    for (String name : List.of("pairs.jsonl", "pairs.csv")) {
      Path file = directory.resolve(name);
      Files.writeString(
          file,
          name.endsWith("csv")
              ? "key,value\nport/a,1\nport/b,\"x,y\"\n"
              : "{\"key\":\"port/a\",\"value\":\"1\"}\n{\"key\":\"port/b\",\"value\":\"x,y\"}\n");
      Run imported = halcyon("kv", "import", file.toString());
      assertThat(imported.code()).as(imported.err()).isZero();
      assertThat(imported.out()).startsWith("2 records");
      Path copy = directory.resolve("copy-" + name);
      assertThat(halcyon("kv", "export", "--prefix", "port/", copy.toString()).code()).isZero();
      assertThat(copy).hasSameTextualContentAs(file);
    }
  }

  @Test
  void anExportMayBeStale() {
    for (String key : List.of("stale/a", "stale/b", "stale/c")) {
      assertThat(halcyon("kv", "put", key, "1").code()).isZero();
    }

    Eventually.isEqualTo(
        "the exported keys",
        () -> {
          Run export = halcyon("kv", "export", "--prefix=stale/", "--max-staleness=1ms", "-");
          assertThat(export.code()).as(export.err()).isZero();
          return export.out().lines().map(line -> line.replaceAll(".*stale/(.).*", "$1")).toList();
        },
        List.of("a", "b", "c"));
  }

  @Test
  void aRefusedExportLeavesTheFileAlone() throws IOException {
    Path file = Files.writeString(directory.resolve("earlier.jsonl"), "earlier");

    assertThat(halcyon("kv", "export", "--at=1", file.toString()).code()).isEqualTo(1);

    assertThat(file).hasContent("earlier");
  }

  /// There are more leases than one page has.
  @Test
  void anExportedKeyExpiresAtTheDeadlineOfItsLease() {
    for (int i = 0; i < 70; i++) {
      long lease = CLUSTER.client().leases().create(Duration.ofHours(1));
      CLUSTER.client().put("held/" + i, "leased", WriteOptions.DEFAULT.withLease(lease));
    }
    CLUSTER.client().put("held/7", "detached");

    for (String format : List.of("jsonl", "csv")) {
      String out = halcyon("kv", "export", "--prefix=held/", "--format=" + format, "-").out();
      assertThat(out.lines().filter(line -> line.matches(".*leased.*\\d:\\d\\d.*Z.*"))).hasSize(69);
      assertThat(out.lines().filter(line -> line.contains("detached")))
          .singleElement()
          .asString()
          .doesNotContain("Z");
    }
  }

  @Test
  void anImportedKeyExpiresWhenTheExportedOneDoes() throws IOException {
    CLUSTER.client().put("brief/a", "stays");
    assertThat(halcyon("kv", "put", "brief/b", "goes", "--ttl=1h").code()).isZero();
    Instant expiry = expiry("brief/b").orElseThrow();
    for (String name : List.of("brief.jsonl", "brief.csv")) {
      String file = directory.resolve(name).toString();
      assertThat(halcyon("kv", "export", "--prefix=brief/", file).code()).isZero();

      assertThat(halcyon("kv", "import", file, "--key-prefix=" + name, "--ttl=2h").code()).isZero();
      assertThat(expiry(name + "brief/b").orElseThrow()).isBefore(expiry.plusSeconds(600));
      assertThat(halcyon("kv", "import", file, "--key-prefix=" + name).code()).isZero();

      assertThat(expiry(name + "brief/a")).isEmpty();
      assertThat(expiry(name + "brief/b").orElseThrow())
          .isBetween(expiry.minusSeconds(1), expiry.plusSeconds(600));
    }
    Path old = directory.resolve("old.csv");
    Files.writeString(old, "key,value,expiresAt\nbrief/c,gone,2001-01-01T00:00:00Z\n");
    assertThat(halcyon("kv", "import", old.toString()).err()).contains("1 records have expired");
    assertThat(CLUSTER.client().get("brief/c")).isEmpty();
  }

  private Optional<Instant> expiry(String key) {
    return CLUSTER.client().get(key).orElseThrow().expiresAt();
  }

  @Test
  void anImportThatBreaksOffSaysFromWhereToGoOn() throws IOException {
    Path file = directory.resolve("broken.jsonl");
    Files.writeString(file, "{\"key\":\"broken/a\",\"value\":\"1\"}\nnonsense\n");
    Run broken = halcyon("kv", "import", file.toString());
    assertThat(broken.code()).isEqualTo(1);
    assertThat(broken.err()).contains("line 2: not JSON").contains("--from-line 2");
    assertThat(halcyon("kv", "get", "broken/a").out()).isEqualTo("1");
  }

  @Test
  void ofRecordsWithOneKeyTheLastIsImported() throws IOException {
    Path file = directory.resolve("twice.csv");
    StringBuilder text = new StringBuilder("key,value\n");
    for (int i = 0; i < 4_000; i++) {
      text.append("twice/").append(i % 250).append(',').append(i / 250).append('\n');
    }
    Files.writeString(file, text);
    assertThat(halcyon("kv", "import", file.toString()).code()).isZero();
    assertThat(halcyon("kv", "scan", "twice/", "--limit", "250").out().lines().skip(1))
        .hasSize(250)
        .allMatch(line -> line.endsWith(" 15"));
  }

  @Test
  void anImportNamesTheLineOfARecordThatIsRefused() throws IOException {
    Path file = directory.resolve("refused.csv");
    Files.writeString(file, "key,value\nrefused/a,1\n" + "k".repeat(9_000) + ",2\n");
    Run refused = halcyon("kv", "import", file.toString());
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("--from-line 3");
    assertThat(halcyon("kv", "get", "refused/a").out()).isEqualTo("1");
  }

  @Test
  void anImportIsMorePatientThanASingleCommandUnlessItIsTold() {
    List<Duration> timeouts = new ArrayList<>();
    Clients noting =
        (_, timeout) -> {
          timeouts.add(timeout);
          return new Clients.Lease(CLUSTER.client(), false);
        };
    var out = new ByteArrayOutputStream();
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      var line = new CommandLine(new ImportCommand(new KvContext(terminal, noting)));
      line.setCaseInsensitiveEnumValuesAllowed(true);
      assertThat(line.execute("-", "--timeout=PT3S")).isZero();
      assertThat(line.execute("-")).isZero();
    }
    assertThat(timeouts).containsExactly(Duration.ofSeconds(3), Duration.ofMinutes(1));
  }

  @Test
  void aWatchToldWhereToBeginSeesWhatHappenedSince() {
    String before = halcyon("kv", "put", "watch/a", "0").out().replace("OK at ", "");
    halcyon("kv", "put", "watch/a", "1");
    halcyon("kv", "delete", "watch/a");
    Run watched = halcyon("kv", "watch", "--prefix", "watch/", "--after", before, "--count", "2");
    assertThat(watched.out().lines().map(line -> line.replaceAll("^\\S+\\s+", "")))
        .containsExactly("put     watch/a  1", "delete  watch/a");
  }

  @Test
  void commandsPipedIntoTheShellAreRun() {
    Run shell =
        piped("put shell/a 'two words'\nget shell/a\n# a comment\nhelp get\nexit\n", "kv", "shell");
    assertThat(shell.code()).as(shell.err()).isZero();
    assertThat(shell.out()).contains("two words").contains("Prints the value of a key");
    assertThat(piped("nonsense\n", "kv", "shell").code()).isEqualTo(1);
  }

  @Test
  void theShellRunsSqlBetweenKeyValueCommands() {
    Run shell =
        piped(
            """
            \\format csv
            create table mixed (id int primary key,
              note text); insert into mixed values (1, 'a;
            get b');
            -- a comment
            put from here
            copy mixed from stdin;
            2\tput
            3\tgone
            \\.
            get from
            delete from mixed
              where id = 3;
            select * from mixed order by id; -- two rows
            delete from
            \\q
            get from
            """,
            "kv",
            "shell");
    assertThat(shell.code()).as(shell.err()).isZero();
    assertThat(shell.out().lines())
        .containsSubsequence("here", "id,note", "1,\"a;", "get b\"", "2,put");
    assertThat(shell.out()).doesNotContain("gone").contains("deleted at");
  }

  @Test
  void theShellRunsTheSqlThatItsHelpSuggests() {
    Run shell = piped("help\n" + Shell.SQL_EXAMPLE, "kv", "shell");
    assertThat(shell.code()).as(shell.err()).isZero();
    assertThat(shell.out()).contains(Shell.SQL_EXAMPLE, "(3 rows)");
  }

  @Test
  void failedSqlNamesItsLineAndEndsAPipedShell() {
    Run shell =
        piped(
            "put failed/a 1\r\nselect 1;\r\nselect\r\n nope;\r\nput failed/b 1\r\n", "kv", "shell");
    assertThat(shell.code()).isEqualTo(1);
    assertThat(shell.err())
        .contains("ERROR:  column \"nope\" does not exist", "AT:  standard input, line 4");
    assertThat(halcyon("kv", "get", "failed/b").code()).isEqualTo(1);
  }

  @Test
  void aShellTransactionHoldsEitherSqlOrKeyValueCommands() {
    Run sql =
        piped(
            """
            create table either (id int primary key);
            begin;
            insert into either values (1);
            rollback;
            begin; insert into either values (20);
            commit
            ;
            begin;
            insert into either values (300);
            put either/a 1
            commit;
            """,
            "kv",
            "shell");
    assertThat(sql.err()).contains("put cannot run in a SQL transaction", "is rolled back");
    Run keys = piped("begin\ninsert into either values (4000);\ncommit\n", "kv", "shell");
    assertThat(keys.err()).contains("SQL cannot run in a key-value transaction");
    assertThat(halcyon("kv", "get", "either/a").code()).isEqualTo(1);
    assertThat(piped("\\format csv\nselect sum(id) from either;", "kv", "shell").out().lines())
        .containsExactly("sum", "20");
  }

  @Test
  void theShellRunsNoCommandBesideATransaction() {
    halcyon("kv", "put", "beside/a", "1");
    for (String command : List.of("del beside/a", "delete-range --prefix beside/")) {
      assertThat(piped("begin\n" + command + "\nrollback\n", "kv", "shell").err())
          .contains("cannot run in a transaction");
    }
    assertThat(halcyon("kv", "get", "beside/a").out()).isEqualTo("1");
    assertThat(piped("lock observe beside --count 1\n", "kv", "shell").out()).isEqualTo("free");
  }

  @Test
  void aWrongCommandLineEndsWith2AndAFailureWith1() {
    assertThat(halcyon("kv", "get").code()).isEqualTo(2);
    assertThat(halcyon("kv", "scan", "--prefix", "a", "--from", "b").err())
        .startsWith("error: --prefix excludes --from and --to");
    assertThat(halcyon("kv", "get", "a", "--at", "yesterday").code()).isEqualTo(2);
    Run tooLong = halcyon("kv", "put", "k".repeat(9_000), "v");
    assertThat(tooLong.code()).isEqualTo(1);
    assertThat(tooLong.err()).contains("9000 bytes exceeds the limit of 8192");
  }

  @Test
  void pipedStatementsDoNotOutliveTheirTransaction() {
    piped("begin serialisable\nput stray/a 1\nrollback\n", "kv", "shell");
    assertThat(halcyon("kv", "get", "stray/a").code()).isEqualTo(1);
    assertThat(piped("begin\nput stray/b 1\n", "kv", "shell").code()).isEqualTo(1);
  }

  @Test
  void anArgumentWithAnAtSignIsText() throws IOException {
    String handle = "@" + Files.writeString(directory.resolve("ann"), "secret");
    halcyon("kv", "put", "handle/a", handle);
    piped("put handle/b " + handle + "\nput handle/c @@x\n", "kv", "shell");
    assertThat(halcyon("kv", "get", "handle/a").out()).isEqualTo(handle);
    assertThat(halcyon("kv", "get", "handle/b").out()).isEqualTo(handle);
    assertThat(halcyon("kv", "get", "handle/c").out()).isEqualTo("@@x");
  }

  @Test
  void aTransactionFileKeepsItsBackslashesAndRefusesAnOpenQuote() {
    Run good =
        piped("\uFEFFbegin\r\nput file/a C:\\temp\\new.txt  # a path\r\ncommit\r\n", "kv", "txn");
    assertThat(good.code()).as(good.err()).isZero();
    Run bad = piped("begin\nput file/a 1\nput file/b \"never closed\ncommit\n", "kv", "txn");
    assertThat(bad.err()).isEqualTo("error: line 3: the quote \" in column 12 is not closed");
    assertThat(halcyon("kv", "get", "file/a").out()).isEqualTo("C:\\temp\\new.txt");
  }

  @Test
  void anImportGoesOnInTheEncodingThatIsDeclared() throws IOException {
    String file =
        Files.writeString(
                directory.resolve("w.tsv"), "key\tvalue\nwin/a\t=1+1\nwin/b\tRenée\n", ISO_8859_1)
            .toString();
    Run broken = halcyon("kv", "import", file);
    assertThat(broken.out()).startsWith("1 records");
    assertThat(broken.err()).contains("line 3: not UTF-8", "--from-line 3");
    assertThat(halcyon("kv", "import", file, "--encoding=WIN1252", "--from-line=3").code())
        .isZero();
    assertThat(halcyon("kv", "export", "--prefix=win/", "--format=csv", "-").out())
        .isEqualTo("key,value\nwin/a,=1+1\nwin/b,Renée");
    assertThat(halcyon("kv", "export", "--prefix=win/", "--format=spreadsheet", "-").out())
        .isEqualTo("\uFEFFkey,value\nwin/a,'=1+1\nwin/b,Renée");
  }
}
