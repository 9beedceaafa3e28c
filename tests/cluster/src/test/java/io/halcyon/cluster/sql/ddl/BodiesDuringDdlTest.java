package io.halcyon.cluster.sql.ddl;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/// A bound body that has waited for DDL on its table still uses the objects that it was bound to.
@Timeout(300)
@Tag("slow")
class BodiesDuringDdlTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1);

  private static final String SCHEMA =
      """
      drop schema if exists s cascade; create schema s; set search_path = s;
      create type e as enum ('x', 'y');
      create table t (a int, b int, c e);
      create function f() returns text language sql
        begin atomic insert into t (a, b, c) values (1, 2, 'x') returning t::text; end
      """;
  private static final String PROCEDURE =
      """
      create procedure p(out r text) language sql
        begin atomic insert into t (a, b, c) values (1, 2, 'x') returning t::text; end
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          select s.f()   | (1,2,x) | alter table t rename a to z; alter table t rename b to a; alter table t rename z to b
          call s.p(null) | (1,2,x) | alter table t rename to old; create table t (b int, a int, c e)
          select s.f()   | (1,2,z) | alter type e rename value 'x' to 'z'; alter type e rename value 'y' to 'x'
          """)
  void aCallThatWaitsForARenameFollowsIt(String call, String expected, String ddl)
      throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        Connection owner = CLUSTER.connect();
        Connection caller = CLUSTER.connect()) {
      run(owner, SCHEMA, PROCEDURE, "begin", "lock table t");
      int pid = caller.unwrap(PGConnection.class).getBackendPID();
      Future<List<String>> result = threads.submit(() -> rows(caller, call));
      CLUSTER.router().awaitBlocked(pid);

      run(owner, ddl, "commit");

      assertThat(result.get()).containsExactly(expected);
    }
  }
}
