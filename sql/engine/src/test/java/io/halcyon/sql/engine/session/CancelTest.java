package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Cancels and timeouts at awkward moments: none is lost, none hits another request, and 57014
/// always means that nothing was committed.
class CancelTest implements Timeouts {
  private static final String OK = "00000";

  private final SessionRunner other = new SessionRunner();
  private final List<Runnable> alarms = new ArrayList<>();
  private final SqlSession session =
      new SqlSession(
          new DistributedSqlEngine(other.storage, EngineConfig.DEFAULT, new FakeClock())
              .open(DatabaseDescriptor.FIRST_ID),
          new Settings("test", Map.of()),
          new Identity(
              "test", "halcyon", DatabaseDescriptor.FIRST_ID, 1, false, AuditAndQuotaHook.NONE),
          () -> 0,
          this,
          Sessions.NONE,
          PreparedMemory.ofHeap());
  private Runnable whenAsked = () -> {};
  private Runnable afterAStatement = () -> {};

  @BeforeEach
  void makeTable() {
    other.run("create table t (id int primary key)");
  }

  /// Returns the SQLSTATE of a request.
  private String ask(String sql) {
    session.beginRequest();
    try {
      whenAsked.run();
      session.query(sql, other);
      return OK;
    } catch (SqlError e) {
      return session.withTimeoutReason(e).sqlState();
    } finally {
      session.endRequest();
    }
  }

  private void loseTheAnswerToCommits(Runnable meanwhile) {
    other.storage.committing =
        _ -> {
          meanwhile.run();
          throw new HalcyonException(new Failure.Ambiguous("no answer"));
        };
  }

  @Test
  void aCancelDoesNotHideThatTheOutcomeOfACommitIsUnknown() {
    loseTheAnswerToCommits(session::cancel);
    assertThat(ask("insert into t values (1)")).isEqualTo("40003");
    assertThat(ask("begin; insert into t values (1)")).isEqualTo(OK);
    assertThat(ask("commit")).isEqualTo("40003");
  }

  @Test
  void norDoesATimeout() {
    loseTheAnswerToCommits(() -> alarms.getLast().run());
    assertThat(ask("insert into t values (1)")).isEqualTo("40003");
  }

  @Test
  void aCancelBeforeTheStatementHasBegunEndsIt() {
    whenAsked = session::cancel;
    assertThat(ask("insert into t values (1)")).isEqualTo("57014");
    assertThat(other.run("select id from t")).isEmpty();
  }

  @Test
  void aCancelBetweenTheStatementsOfAMessageEndsIt() {
    afterAStatement = session::cancel;
    assertThat(ask("insert into t values (1); insert into t values (2)")).isEqualTo("57014");
    assertThat(other.run("select id from t")).isEmpty();
  }

  @Test
  void aRollbackIsNotCancelled() {
    assertThat(ask("begin; insert into t values (1)")).isEqualTo(OK);
    whenAsked = session::cancel;
    assertThat(ask("rollback")).isEqualTo(OK);
    assertThat(session.state()).isEqualTo(SessionState.IDLE);
  }

  @Test
  void whatComesTooLateLeavesTheNextRequestAlone() {
    assertThat(ask("begin")).isEqualTo(OK);
    afterAStatement = session::cancel;
    assertThat(ask("insert into t values (1)")).isEqualTo(OK);
    afterAStatement = () -> {};
    session.cancel();
    whenAsked = alarms.getLast();
    assertThat(ask("insert into t values (2); commit")).isEqualTo(OK);
    assertThat(other.run("select id from t order by id")).containsExactly("1", "2");
  }

  @Test
  void aLoopThatAsksNothingAndCatchesEverythingEnds() {
    whenAsked = session::cancel;
    assertThat(ask("do $$ begin loop begin end; end loop; exception when others then null; end $$"))
        .isEqualTo("57014");
  }

  @Override
  public Watch watch(long millis, Runnable late) {
    alarms.add(late);
    return afterAStatement::run;
  }

  @Override
  public void backOff(int attempt) {}
}
