package io.halcyon.txn.coordinator;

import static io.halcyon.txn.fake.FakeCluster.commit;
import static io.halcyon.txn.fake.FakeCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockFirstTest {
  private final FakeCluster cluster = new FakeCluster();

  @BeforeEach
  void fill() {
    List.of("a1", "a2").forEach(key -> cluster.put(key, "old"));
    cluster.pass(10);
  }

  private Session statement() {
    Session session = cluster.begin(Isolation.READ_COMMITTED);
    session.say(new TxnCommand.NewSnapshot());
    return session;
  }

  private static void lockFirst(Session session, String key) {
    session.say(
        new TxnCommand.LockFirst(Key.of(key), LockMode.EXCLUSIVE, false), TxnResult.Done.class);
  }

  private static TxnCommand lock(String key, WaitPolicy policy, Purpose purpose) {
    return new TxnCommand.Lock(List.of(Key.of(key)), LockMode.EXCLUSIVE, policy, purpose);
  }

  private static @Nullable Value get(Session session, String key) {
    return session
        .say(new TxnCommand.Get(List.of(Key.of(key))), TxnResult.Rows.class)
        .rows()
        .getFirst()
        .version()
        .value();
  }

  private boolean isLocked(String key) {
    Session other = statement();
    TxnResult result = other.await(lock(key, WaitPolicy.NOWAIT, Purpose.KEYS));
    other.say(new TxnCommand.Rollback());
    return result instanceof TxnResult.Refused;
  }

  @Test
  void aFreeRowIsReadAndLockedInOneRequest() {
    Session session = statement();
    lockFirst(session, "a1");
    assertThat(get(session, "a1")).isEqualTo(value("old"));
    session.say(lock("a1", WaitPolicy.WAIT, Purpose.ROWS), TxnResult.Locked.class);
    assertThat(session.sentInAll()).isOne();
    assertThat(isLocked("a1")).isTrue();
  }

  @Test
  void anAbsentRowIsOneRequestAndIsNotLocked() {
    Session session = statement();
    lockFirst(session, "a3");
    assertThat(get(session, "a3")).isNull();
    assertThat(session.sentInAll()).isOne();
    assertThat(isLocked("a3")).isFalse();
  }

  @Test
  void theRestOfTheStatementReadsAsOfTheLock() {
    Session session = statement();
    lockFirst(session, "a3");
    cluster.pass(10);
    cluster.put("a2", "new");
    cluster.put("a3", "new");
    assertThat(get(session, "a2")).isEqualTo(value("old"));
    assertThat(get(session, "a3")).isNull();
    session.say(new TxnCommand.NewSnapshot());
    assertThat(get(session, "a3")).isEqualTo(value("new"));
  }

  @Test
  void aRowThatIsHeldIsReadBeforeTheWait() {
    Session holder = statement();
    holder.say(lock("a1", WaitPolicy.WAIT, Purpose.ROWS));
    holder.say(new TxnCommand.Put(Key.of("a1"), value("new")));
    Session session = statement();
    lockFirst(session, "a1");
    assertThat(get(session, "a1")).isEqualTo(value("old"));
    holder.await(commit());
    assertThat(isLocked("a1")).isFalse();
  }

  @Test
  void aRowThatIsNewerThanTheSnapshotIsNotLocked() {
    Session session = statement();
    get(session, "a1");
    cluster.pass(10);
    cluster.put("a3", "new");
    lockFirst(session, "a3");
    assertThat(get(session, "a3")).isNull();
    assertThat(isLocked("a3")).isFalse();
  }

  @Test
  void aLockOfAnEarlierPrefetchDoesNotDateTheSnapshot() {
    Session session = statement();
    session.say(new TxnCommand.Prefetch(List.of(), Map.of(Key.of("a1"), LockMode.EXCLUSIVE)));
    cluster.pass(10);
    cluster.put("a2", "new");
    session.say(new TxnCommand.NewSnapshot());
    lockFirst(session, "a1");
    assertThat(get(session, "a2")).isEqualTo(value("new"));
    assertThat(session.sent(Request.Lock.class)).isOne();
  }

  @Test
  void aRollbackToASavepointReleasesTheLock() {
    Session session = statement();
    session.say(new TxnCommand.Savepoint("s"));
    lockFirst(session, "a1");
    session.await(new TxnCommand.RollbackTo("s", true));
    assertThat(isLocked("a1")).isFalse();
  }
}
