package io.halcyon.sql.pgoutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What `pg_logical_emit_message` adds to a stream.
class LogicalMessagesTest {
  private final DecodedDatabase database = new DecodedDatabase();

  @BeforeEach
  void publish() {
    database.commit("create table t (id int primary key)");
    database.publish("table t");
  }

  private static String emit(boolean transactional, String content) {
    return "select pg_logical_emit_message(%s, 'p', %s);".formatted(transactional, content);
  }

  @Test
  void aTransactionalMessageKeepsItsPlaceAmongTheChanges() {
    database.commit(
        emit(true, "'alone'"),
        "begin;"
            + emit(true, "'a'")
            + "insert into t values (1);"
            + emit(true, "'b'::bytea")
            + "commit",
        "begin; insert into t values (2);" + emit(true, "'c'") + "commit",
        "insert into t select 3 where pg_logical_emit_message(true, 'p', 'd') is not null");
    assertThat(database.transactions)
        .containsExactly(
            "M p alone", "M p a; I t N(1); M p b", "I t N(2); M p c", "M p d; I t N(3)");
  }

  @Test
  void onlyANonTransactionalMessageSurvivesARollback() {
    database.commit(
        "begin;" + emit(true, "'lost'") + emit(false, "'kept'") + "rollback",
        "begin;"
            + emit(true, "'a'")
            + "savepoint s;"
            + emit(true, "'lost'")
            + "rollback to s; commit",
        """
        create function f() returns void language plpgsql as $$ begin
          perform pg_logical_emit_message(true, 'p', 'b');
          begin perform pg_logical_emit_message(true, 'p', 'lost'); raise 'x';
          exception when others then null; end;
        end $$\
        """,
        "select f()");
    assertThat(database.transactions)
        .containsExactly("non-transactional M p kept", "M p a", "M p b");
  }

  @Test
  void aMessageMayBeLargerThanAStoredValue() {
    database.commit(emit(true, "repeat('x', 3000000)"));
    assertThat(database.transactions).containsExactly("M p " + "x".repeat(3_000_000));
  }

  @Test
  void aReadOnlyTransactionEmitsOnlyNonTransactionalMessages() {
    database.commit("begin read only;" + emit(false, "'a'") + "commit");
    assertThat(database.transactions).containsExactly("non-transactional M p a");
    assertThatThrownBy(() -> database.commit("begin read only;" + emit(true, "'b'")))
        .hasMessageContaining("read-only transaction");
  }
}
