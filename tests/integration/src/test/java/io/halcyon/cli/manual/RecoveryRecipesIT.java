package io.halcyon.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.chaos.InProcessCommands;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Makes the mistakes that the manual undoes, and runs its text with another location and moment.
class RecoveryRecipesIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(1);

  private static final Page PAGE =
      Page.read(Repository.ROOT.resolve("docs/operate/point-in-time-restore.md"));
  private static final String DROP_THE_COPY = "Check and drop the copy";
  private static final String ROWS = "SELECT * FROM orders ORDER BY id";

  @TempDir static Path backup;

  private String rows = "";
  private String moment = "";

  @BeforeEach
  void fillTheTable() {
    sql(
        """
        DROP TABLE IF EXISTS orders, orders_old, customers;
        CREATE TABLE customers (id int PRIMARY KEY);
        INSERT INTO customers VALUES (7)
        """);
    follow("Undo an UPDATE, DELETE or TRUNCATE");
    sql("INSERT INTO orders (customer, total) VALUES (7, 5), (NULL, 10.0), (7, NULL)");
    rows = sql(ROWS);
    backUp();
    moment =
        halcyon("backup", "show", backup.toString(), "-o", "json")
            .replaceFirst("(?s).*?\"timestamp\":\"([0-9.]+)\".*", "$1");
  }

  @Test
  void anUpdateIsUndone() {
    mistake("UPDATE orders SET total = 10");
    assertThat(follow("Restore a copy")).contains("(1,7,5,1.0)", "(2,,10.0,2.00)", "(3,7,,)");
    assertThatThrownBy(() -> follow(DROP_THE_COPY)).hasMessageContaining("which is kept");

    follow("After an UPDATE");

    assertUndone();
  }

  @Test
  void aDeleteIsUndone() {
    mistake("DELETE FROM orders WHERE customer = 7");
    follow("Restore a copy");
    follow("After an UPDATE");
    assertThatThrownBy(() -> follow(DROP_THE_COPY)).hasMessageContaining("which is kept");

    follow("After a DELETE or TRUNCATE");

    assertUndone();
  }

  @Test
  void aTruncateIsUndoneAndTheCopyOutlastsAReusedKey() {
    mistake("TRUNCATE orders RESTART IDENTITY; INSERT INTO orders (total) VALUES (99)");
    follow("Restore a copy");
    follow("After a DELETE or TRUNCATE");
    follow("After RESTART IDENTITY");
    assertThatThrownBy(() -> follow(DROP_THE_COPY)).hasMessageContaining("which is kept");

    sql("UPDATE orders SET id = DEFAULT WHERE total = 99");
    follow("After a DELETE or TRUNCATE");

    rows += "\n4,,99,19.8";
    assertUndone();
  }

  @Test
  void aDroppedTableReturns() {
    mistake("DROP TABLE orders");
    List<Page.Block> steps = PAGE.blocksUnder("Undo a dropped table");
    Matcher dropped = Pattern.compile("(?s).*dropped +\\S+ +(\\S+)").matcher(run(steps.getFirst()));
    assertThat(dropped.find()).isTrue();
    moment = dropped.group(1);

    steps.stream().skip(1).forEach(this::run);

    assertThat(sql(ROWS)).isEqualTo(rows);
    assertThat(sql("SELECT count(*) FROM pg_constraint WHERE contype = 'f' AND convalidated"))
        .endsWith("\n1");
    sql("INSERT INTO orders (total) VALUES (1)");
  }

  private void assertUndone() {
    follow(DROP_THE_COPY);
    assertThat(sql(ROWS)).isEqualTo(rows);
    assertThat(sql("SELECT to_regclass('orders_old') IS NULL")).endsWith("\nt");
    sql("INSERT INTO orders (total) VALUES (1)");
  }

  private void mistake(String statements) {
    sql(statements);
    backUp();
  }

  private void backUp() {
    halcyon("backup", "continuous", "--in=" + backup, "--rounds=1");
  }

  /// Runs the code blocks of a section, and returns what they print.
  private String follow(String heading) {
    List<Page.Block> blocks = PAGE.blocksUnder(heading);
    assertThat(blocks).as(heading).isNotEmpty();
    return String.join("\n", blocks.stream().map(this::run).toList());
  }

  private String run(Page.Block block) {
    return switch (block.info()) {
      case "sql fragment" -> sql(block.text());
      case "sh" -> String.join("\n", ShellCommand.in(block).stream().map(this::run).toList());
      default -> "";
    };
  }

  private String run(ShellCommand command) {
    String[] words = command.arguments().toArray(String[]::new);
    for (int i = 1; i < words.length; i++) {
      words[i] =
          words[i - 1].equals("--at")
              ? moment
              : words[i].replace("/backups/shop", backup.toString());
    }
    return halcyon(words);
  }

  private String sql(String statements) {
    return halcyon("sql", "-o", "csv", "-e", statements);
  }

  private String halcyon(String... words) {
    return new InProcessCommands(HalcyonCommand::line).run(CLUSTER.routerAddress(), words).strip();
  }
}
