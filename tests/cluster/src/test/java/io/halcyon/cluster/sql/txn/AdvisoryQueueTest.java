package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The order in which the waiters for an advisory lock are served.
@Tag("slow")
@Timeout(120)
class AdvisoryQueueTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3);

  private static int tests;

  private final int key = 10 * ++tests;
  private final String exclusive = "SELECT 'got' FROM pg_advisory_lock(" + key + ")";
  private final String shared = "SELECT 'got' FROM pg_advisory_lock_shared(" + key + ")";
  private final String tryShared = "SELECT pg_try_advisory_lock_shared(" + key + ")";
  private final List<JdbcSession> sessions = new ArrayList<>();

  private JdbcSession session() throws SQLException {
    sessions.add(CLUSTER.session());
    return sessions.getLast();
  }

  private JdbcSession holder(String lock) throws SQLException {
    JdbcSession holder = session();
    holder.ok(lock);
    return holder;
  }

  private static void unlock(JdbcSession session) {
    session.ok("SELECT pg_advisory_unlock_all()");
  }

  @AfterEach
  void disconnect() throws SQLException {
    for (JdbcSession session : sessions) {
      session.close();
    }
  }

  @Test
  void waitersAreServedInTheOrderOfTheirArrival() throws Exception {
    JdbcSession holder = holder("CREATE SEQUENCE turn; " + exclusive);
    List<CompletableFuture<String>> turns = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      turns.add(
          session().startWaiting("SELECT nextval('turn') FROM pg_advisory_xact_lock(" + key + ")"));
    }

    unlock(holder);

    assertThat(turns.stream().map(CompletableFuture::join))
        .containsExactly("1", "2", "3", "4", "5", "6");
  }

  @Test
  void sharedRequestsQueueBehindAnExclusiveWaiterAndAreServedTogether() throws Exception {
    JdbcSession holder = holder(shared);
    JdbcSession writer = session();
    CompletableFuture<String> writing = writer.startWaiting(exclusive);

    assertThat(session().run(tryShared)).isEqualTo("f");
    CompletableFuture<String> one = session().startWaiting(shared);
    CompletableFuture<String> another = session().startWaiting(shared);
    unlock(holder);
    assertThat(writing.get()).isEqualTo("got");
    unlock(writer);

    assertThat(List.of(one.get(), another.get())).containsOnly("got");
  }

  @Test
  void aHolderThatAsksAgainPassesTheWaiters() throws Exception {
    JdbcSession holder = holder(shared);
    CompletableFuture<String> waiting = session().startWaiting(exclusive);

    assertThat(holder.run(tryShared)).isEqualTo("t");
    assertThat(holder.run("SET lock_timeout = 1; " + exclusive)).isEqualTo("got");
    unlock(holder);

    assertThat(waiting.get()).isEqualTo("got");
  }

  @Test
  void aHolderThatKeepsOnlyItsSharedLockAdmitsSharedWaiters() throws Exception {
    JdbcSession holder = holder(exclusive + ";" + shared);
    JdbcSession reader = session();
    CompletableFuture<String> reading = reader.startWaiting(shared);

    holder.ok("SELECT pg_advisory_unlock(" + key + ")");

    assertThat(reading.get()).isEqualTo("got");
    assertThat(reader.run("SELECT pg_try_advisory_lock(" + key + ")")).isEqualTo("f");
  }

  @Test
  void aWaiterThatTimesOutOrIsCancelledLeavesTheQueue() throws Exception {
    JdbcSession holder = holder(shared);
    JdbcSession waiter = session();
    String pid = waiter.run("SELECT pg_backend_pid()");

    CompletableFuture<String> waiting = waiter.startWaiting(exclusive);
    holder.ok("SELECT pg_cancel_backend(" + pid + ")");
    assertThat(waiting.get()).isEqualTo("!57014");
    assertThat(session().run(tryShared)).isEqualTo("t");

    assertThat(waiter.run("SET lock_timeout = 100; " + exclusive)).isEqualTo("!55P03");
    assertThat(session().run(tryShared)).isEqualTo("t");
  }

  @Test
  void aCycleThroughTheOrderOfTheQueueFailsNobody() throws Exception {
    String other = "SELECT 'got' FROM pg_advisory_lock(" + (key + 1) + ")";
    JdbcSession holder = holder(shared);
    JdbcSession reader = holder(other);
    CompletableFuture<String> writing = session().startWaiting(exclusive);
    CompletableFuture<String> reading = reader.startWaiting(shared);

    CompletableFuture<String> closing = holder.start(other);

    assertThat(reading.get()).isEqualTo("got");
    unlock(reader);
    assertThat(closing.get()).isEqualTo("got");
    unlock(holder);
    assertThat(writing.get()).isEqualTo("got");
  }

  @Test
  void manySessionsThatAskAtOnceAllGetTheirTurns() throws Exception {
    JdbcSession owner = holder("CREATE TABLE counter AS SELECT 0 AS n");
    String turn =
        """
        BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_advisory_xact_lock(%d);
        UPDATE counter SET n = n + 1; COMMIT;
        """
            .formatted(key);
    List<CompletableFuture<String>> all = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      all.add(session().start(turn.repeat(2)));
    }

    assertThat(all.stream().map(CompletableFuture::join)).containsOnly("0");
    assertThat(owner.run("TABLE counter")).isEqualTo("32");
  }
}
