package io.halcyon.cli.backup;

import static io.halcyon.cli.backup.BackupCommands.halcyon;
import static io.halcyon.cli.backup.BackupCommands.restore;
import static io.halcyon.cli.backup.BackupCommands.router;
import static io.halcyon.cli.backup.BackupCommands.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cluster.TestCluster;
import io.halcyon.integration.TestClusters;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups and restores of databases, and of the objects that a table needs. Each test starts its
/// own clusters, because it restores a whole catalog or changes it.
class CatalogRestoreIT {
  @TempDir Path directory;

  @Test
  @Tag("release")
  void aTableComesWithWhatItsExpressionsAndDomainsName() throws Exception {
    try (TestCluster own = TestClusters.ofShards(1).start()) {
      sql(
          own,
          """
          CREATE TYPE state AS ENUM ('a'); CREATE SEQUENCE ids; CREATE TYPE s AS (not_the_column int);
          CREATE DOMAIN id AS bigint DEFAULT nextval('ids');
          CREATE DOMAIN positive AS int CHECK (VALUE > 0);
          CREATE TABLE t (k id PRIMARY KEY, n serial, s text CHECK (s::state IS NOT NULL), p positive[])
          """);
      Path backup = directory.resolve("needs");
      assertThat(halcyon("backup", "create", router(own), "--to=" + backup).code()).isZero();
      sql(own, "DROP TABLE t; DROP DOMAIN id, positive; DROP SEQUENCE ids; DROP TYPE state, s");

      assertThat(restore(own, backup, "--table=t").err()).isEmpty();
      assertThat(sql(own, "INSERT INTO t (s) VALUES ('a') RETURNING k")).isEqualTo("1");
      assertThat(sql(own, "SELECT pg_typeof(p) FROM t")).isEqualTo("positive[]");

      // As docs/operate/backup-restore.md has it.
      sql(own, "CREATE SCHEMA broken; ALTER TABLE t SET SCHEMA broken");
      assertThat(restore(own, backup, "--table=t").err()).isEmpty();
      assertThat(sql(own, "INSERT INTO t (s) VALUES ('a') RETURNING k, n")).isEqualTo("2,1");
    }
  }

  @Test
  @Tag("release")
  void aPartitionedTableComesWithItsPartitions() throws Exception {
    try (TestCluster own = TestClusters.ofShards(1).start()) {
      sql(
          own,
          "CREATE TABLE t (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1); CREATE TABLE rest PARTITION OF t DEFAULT; INSERT INTO t VALUES (1), (2)");
      Path backup = directory.resolve("partitions");
      assertThat(halcyon("backup", "create", router(own), "--to=" + backup).code()).isZero();
      for (String[] choice : new String[][] {{}, {"--table=t"}}) {
        sql(own, "DROP TABLE t");
        assertThat(restore(own, backup, choice).err()).isEmpty();
        sql(own, "INSERT INTO t VALUES (1), (4) ON CONFLICT ON CONSTRAINT t_pkey DO NOTHING");
        assertThat(sql(own, "SELECT sum(id), (SELECT sum(id) FROM rest) FROM t")).isEqualTo("7,6");
      }
      sql(own, "DROP TABLE t");
      assertThat(restore(own, backup, "--table=t1").err()).isEmpty();
      sql(own, "INSERT INTO t1 VALUES (5)");
      assertThat(sql(own, "SELECT sum(id) FROM t1")).isEqualTo("6");
    }
  }

  @Test
  @Tag("release")
  void databasesAreRestoredWholeAndTheirTablesOneByOne() throws Exception {
    try (TestCluster source = TestClusters.ofShards(1).start();
        TestCluster target = TestClusters.ofShards(1).start()) {
      sql(source, "CREATE DATABASE shop; CREATE TABLE t AS SELECT 'first' AS a");
      sql(source, "shop", "CREATE SCHEMA s; CREATE TABLE s.t AS SELECT 'shop' AS a");
      String function =
          "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.a := '%s'; RETURN NEW; END $$";
      String update = "UPDATE s.t SET a = '' RETURNING a";
      sql(source, "shop", function.formatted("fired"));
      sql(
          source,
          "shop",
          "CREATE TRIGGER f BEFORE UPDATE ON s.t FOR EACH ROW EXECUTE FUNCTION f()");
      String indexed = "CREATE OR REPLACE FUNCTION g(a text) RETURNS text IMMUTABLE RETURN %s(a)";
      sql(
          source,
          "shop",
          indexed.formatted("upper")
              + "; CREATE INDEX i ON s.t (g(a)); CREATE TYPE s.pair AS (a int, b int)");
      Path backup = directory.resolve("databases");
      assertThat(halcyon("backup", "create", router(source), "--to=" + backup).code()).isZero();
      // The backup does not store what a new cluster has, and this one has not.
      sql(target, "DROP SCHEMA public");

      assertThat(restore(target, backup).err()).isEmpty();
      assertThat(sql(target, "TABLE t") + sql(target, "shop", "TABLE s.t")).isEqualTo("firstshop");
      assertThat(sql(target, "shop", update)).isEqualTo("fired");
      assertThat(sql(target, "shop", "SELECT ((1, 2)::s.pair).b")).isEqualTo("2");

      sql(target, "DROP DATABASE shop WITH (FORCE)");
      assertThat(restore(target, backup, "--table=shop.s.t").err())
          .contains("database \"shop\" does not exist");
      sql(target, "CREATE DATABASE shop");
      assertThat(restore(target, backup, "--table=shop.s.t").err())
          .contains("function", "create it first");
      sql(target, "shop", function.formatted("anew") + ";" + indexed.formatted("lower"));
      assertThat(restore(target, backup, "--table=shop.s.t").err())
          .contains("recreate them as in the backup");
      sql(target, "shop", indexed.formatted("upper"));
      assertThat(restore(target, backup, "--table=shop.s.t").err()).isEmpty();
      assertThat(sql(target, "shop", "TABLE s.t")).isEqualTo("shop");
      assertThat(sql(target, "shop", update)).isEqualTo("anew");
      sql(target, "shop", "SELECT bt_index_check('s.i')");

      // Without -d it is the first database, whatever that is called.
      sql(target, "ALTER DATABASE halcyon RENAME TO app");
      assertThat(halcyon("sql", router(target), "-e", "TABLE t").out()).contains("first");
    }
  }

  @Test
  @Tag("release")
  void aCatalogLargerThanAMessageIsRestoredWithItsGrants() throws Exception {
    try (TestCluster source = TestClusters.ofShards(1).start();
        TestCluster target = TestClusters.ofShards(1).start()) {
      for (int i = 0; i < 18; i++) {
        sql(
            source,
            "CREATE TABLE t%d (); COMMENT ON TABLE t%d IS '%s'"
                .formatted(i, i, "x".repeat(950_000)));
      }
      sql(source, "CREATE USER alice; ALTER TABLE t0 OWNER TO alice; GRANT SELECT ON t1 TO alice");
      Path backup = directory.resolve("large");
      assertThat(halcyon("backup", "create", router(source), "--to=" + backup).code()).isZero();

      assertThat(restore(target, backup).err()).isEmpty();

      assertThat(sql(target, "SELECT length(obj_description('t17'::regclass, 'pg_class'))"))
          .isEqualTo("950000");
      assertThat(
              sql(
                  target,
                  "SELECT i FROM generate_series(0, 17) i WHERE has_table_privilege('alice', 't' || i, 'select')"))
          .isEqualTo("01");
    }
  }

  @Test
  void aTrialReadsEveryStoredRowAndARestoreBringsSystemSettingsBack() throws Exception {
    Path backup = directory.resolve("trial");
    try (TestCluster source = TestClusters.ofShards(1).start()) {
      sql(source, "CREATE DATABASE shop");
      sql(source, "CREATE DATABASE \"Closed \"\"one\"");
      sql(source, "Closed \"one", "CREATE TABLE old AS SELECT generate_series(1, 1000) AS n");
      sql(
          source,
          "shop",
          """
          CREATE SCHEMA "Sales"; CREATE TABLE "Sales"."order" (t int);
          INSERT INTO "Sales"."order" VALUES (1), (NULL), (NULL);
          CREATE TABLE secret AS SELECT generate_series(1, 20) AS n;
          CREATE MATERIALIZED VIEW filled AS SELECT generate_series(1, 400) AS n;
          CREATE MATERIALIZED VIEW unfilled AS SELECT 1 AS n WITH NO DATA;
          ALTER TABLE secret ENABLE ROW LEVEL SECURITY; ALTER TABLE secret FORCE ROW LEVEL SECURITY
          """);
      sql(
          source,
          """
          ALTER DATABASE "Closed ""one" ALLOW_CONNECTIONS false;
          ALTER DATABASE shop SET statement_timeout = 1;
          ALTER DATABASE halcyon SET default_transaction_read_only = on
          """);
      sql(source, "ALTER SYSTEM SET TimeZone = 'Asia/Tokyo'");
      sql(source, "ALTER SYSTEM SET pgaudit.log = 'write'");
      assertThat(halcyon("backup", "create", router(source), "--to=" + backup).code()).isZero();
      assertThat(restore(source, backup).err()).contains("the cluster has tables or other objects");
    }
    Run tried = halcyon("backup", "try", backup.toString());
    assertThat(tried.err()).isEmpty();
    assertThat(tried.out()).contains("1,423 rows in 4 tables of 3 databases");

    try (TestCluster target = TestClusters.ofShards(1).start()) {
      Run restored = restore(target, backup);
      assertThat(sql(target, "SELECT current_setting('TimeZone'), current_setting('pgaudit.log')"))
          .isEqualTo("Asia/Tokyo,write");
      assertThat(restored.out() + restored.err()).contains("pgaudit.log, timezone");
    }
  }
}
