package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.version.Finalization;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A dump creates a table, sets its label, loads its rows, and only then adds its primary key.
class DumpedShardKeyTest {
  private static final String COLUMNS = "(a int, b int, \"c, =)\"\"\" int";

  private final SessionRunner sql = new SessionRunner();

  private List<String> label(String table) {
    return sql.run("select label from pg_seclabels where objname = '%s'".formatted(table));
  }

  private List<String> placement(String table) {
    return sql.run(
        "select placement, mode from halcyon_table_placement where tablename = '%s'"
            .formatted(table));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a               |                              | a               | distribute_by=(a)
          a, b            |                              | b               | distribute_by=(b)
          a, b, "c, =)""\" |                              | "c, =)""\", a    | distribute_by=("c, =)""\", a)
          a, b            | with (placement = colocated) | b               | distribute_by=(b), placement=colocated
          a, b            | with (placement = spread)    | b               | distribute_by=(b), placement=spread
          a, b            | with (key_blocks = on)       | a, b            | distribute_by=(a, b), key_blocks=on
          """)
  void theLabelGivesTheLaterKeyItsShardKey(String key, String with, String by, String label) {
    sql.run(
        "create table t %s, primary key (%s)) %s distribute by (%s)"
            .formatted(COLUMNS, key, with == null ? "" : with, by));
    assertThat(label("t")).containsExactly(label);

    sql.run("create table u " + COLUMNS + ")");
    sql.run("security label for halcyon on table u is '%s'".formatted(label));
    sql.run("insert into u values (1, 2, 3)");
    assertThat(label("u")).containsExactly(label);
    sql.run("alter table only u add primary key (%s)".formatted(key));

    assertThat(label("u")).containsExactly(label);
    assertThat(placement("u")).isEqualTo(placement("t"));
    assertThat(sql.run("select * from u where a = 1 and b = 2")).containsExactly("1,2,3");
    assertThat(sql.notices).noneMatch(notice -> notice.contains("distribute_by"));
    sql.run("alter table u drop constraint u_pkey; alter table u add primary key (a)");
  }

  @Test
  void partitionsGetTheirKeysOneByOne() {
    sql.run(
        """
        create table p (a int not null, b int not null) partition by range (a);
        security label for halcyon on table p is 'distribute_by=(b)';
        create table q (a int not null, b int not null);
        security label for halcyon on table q is 'distribute_by=(b)';
        alter table only p attach partition q default
        """);
    sql.run("insert into q values (1, 2)");
    sql.run("alter table only p add primary key (a, b)");
    sql.run("alter table only q add primary key (a, b)");
    sql.run("alter index p_pkey attach partition q_pkey");
    sql.run("create table r partition of p for values from (5) to (6)");

    assertThat(sql.run("select label from pg_seclabels"))
        .hasSize(3)
        .containsOnly("distribute_by=(b)");
    assertThat(placement("r")).containsExactly("spread,spread");
    assertThat(sql.run("table p")).containsExactly("1,2");
  }

  @Test
  void theShardKeyMustFitTheKey() {
    sql.run("create table t (a int, b int, c int); create role ann");
    for (String invalid : List.of("''", "'a, a'", "'a,'")) {
      assertThat(sql.sqlState("alter table t set (distribute_by = %s)".formatted(invalid)))
          .as(invalid)
          .isEqualTo("22023");
    }
    assertThat(sql.sqlState("alter table t set (distribute_by = x)")).isEqualTo("42703");
    sql.run("set role ann");
    assertThat(sql.sqlState("alter table t set (distribute_by = b)")).isEqualTo("42501");
    sql.run("reset role; alter table t set (distribute_by = c)");
    assertThat(sql.sqlState("alter table t add primary key (a, b)")).isEqualTo("42P16");
    sql.run("alter table t drop c");
    assertThat(label("t")).isEmpty();
    sql.run("alter table t set (distribute_by = b); alter table t reset (distribute_by)");
    assertThat(label("t")).isEmpty();
    sql.run("alter table t add primary key (a, b)");
    assertThat(sql.sqlState("alter table t set (distribute_by = b)")).isEqualTo("55000");
    assertThat(sql.sqlState("alter table t reset (distribute_by)")).isEqualTo("55000");
  }

  @Test
  void theLabelWaitsForTheUpgradeToBeFinalized() {
    sql.storage.level = Finalization.BEFORE;
    sql.run("create table t (a int, b int)");

    assertThat(sql.sqlState("security label for halcyon on table t is 'distribute_by=(b)'"))
        .isEqualTo("55000");
  }
}
