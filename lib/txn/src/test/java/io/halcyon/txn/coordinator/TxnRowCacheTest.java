package io.halcyon.txn.coordinator;

import static io.halcyon.txn.fake.FakeCluster.commit;
import static io.halcyon.txn.fake.FakeCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TxnRowCacheTest {
  private final FakeCluster cluster = new FakeCluster();

  @BeforeEach
  void fill() {
    List.of("a1", "a2", "b1", "c1").forEach(key -> cluster.put(key, "old"));
    cluster.pass(10);
  }

  private static TxnCommand lock(String key) {
    return new TxnCommand.Lock(List.of(Key.of(key)), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT);
  }

  private static TxnCommand prefetch(String... keys) {
    return new TxnCommand.Prefetch(
        List.of(), Stream.of(keys).collect(Collectors.toMap(Key::of, _ -> LockMode.EXCLUSIVE)));
  }

  private static @Nullable Value get(Session session, String key) {
    return session
        .say(new TxnCommand.Get(List.of(Key.of(key))), TxnResult.Rows.class)
        .rows()
        .getFirst()
        .version()
        .value();
  }

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void aLockedRowIsNotAskedForAgain(Isolation isolation) {
    Session session = cluster.begin(isolation);
    session.say(lock("a1"));
    session.say(lock("a1"));
    assertThat(get(session, "a1")).isEqualTo(value("old"));
    assertThat(session.sentInAll()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"SERIALIZABLE, old, 1", "SNAPSHOT, old, 1", "READ_COMMITTED, new, 2"})
  void aRowThatWasReadServesOnlyItsSnapshot(Isolation isolation, String seen, int reads) {
    Session session = cluster.begin(isolation);
    get(session, "a1");
    cluster.put("a1", "new");
    assertThat(get(session, "a1")).isEqualTo(value(seen));
    assertThat(session.sentInAll()).isEqualTo(reads);
  }

  @Test
  void onlyARefreshedRowServesALaterSnapshot() {
    Session session = cluster.begin(Isolation.SERIALIZABLE);
    get(session, "a1");
    session.say(
        new TxnCommand.Get(List.of(Key.of("a2")), Long.MAX_VALUE, TxnCommand.Validation.NEVER));
    cluster.put("a2", "new");
    cluster.put("b1", "new");
    session.say(lock("b1"));
    assertThat(get(session, "a1")).isEqualTo(value("old"));
    assertThat(get(session, "a2")).isEqualTo(value("new"));
    assertThat(session.sent(Request.Read.class)).isEqualTo(3);
  }

  @Test
  void aLockOnANewerVersionRefreshesNoLockedRow() {
    Session session = cluster.begin(Isolation.SERIALIZABLE);
    session.say(lock("a1"));
    get(session, "b1");
    session.say(lock("b1"));
    cluster.put("c1", "new");
    session.say(lock("c1"));
    assertThat(session.sent(Request.Refresh.class)).isZero();
    assertThat(session.say(commit())).isInstanceOf(TxnResult.Committed.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSkippedRowIsValidatedFromItsLockEvenAfterThatIsReleased(boolean writes) {
    Session session = cluster.begin(Isolation.SERIALIZABLE);
    session.say(new TxnCommand.Savepoint("s"));
    session.say(lock("a1"));
    cluster.shardOf("a1").elect();
    cluster.put("a1", "new");
    cluster.put("b1", "new");
    assertThat(session.say(lock("b1"))).isInstanceOf(TxnResult.Locked.class);
    session.say(new TxnCommand.RollbackTo("s", true));
    if (writes) {
      session.say(new TxnCommand.Put(Key.of("a1"), value("lost update")));
    }
    assertThat(session.say(commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void prefetchedLocksCostNoMoreRequestsAndGoUnlessClaimed() {
    Session session = cluster.begin(Isolation.SERIALIZABLE);
    session.say(prefetch("a1", "a2", "b1"));
    session.say(lock("a1"));
    session.say(lock("b1"));
    assertThat(session.sentInAll()).isEqualTo(2);
    session.say(new TxnCommand.EndPrefetch());
    Session other = cluster.begin(Isolation.SERIALIZABLE);
    assertThat(other.say(lock("a2"))).isInstanceOf(TxnResult.Locked.class);
    assertThat(other.say(lock("a1"))).as("waits").isNull();
  }

  @Test
  void aSortedBatchWaitsWithoutItsLaterRows() {
    Session first = cluster.begin(Isolation.SERIALIZABLE);
    Session batch = cluster.begin(Isolation.SERIALIZABLE);
    first.say(lock("a1"));
    batch.say(prefetch("a1", "b1"));
    assertThat(batch.say(lock("a1"))).as("waits").isNull();
    assertThat(first.say(lock("b1"))).isInstanceOf(TxnResult.Locked.class);
    first.say(new TxnCommand.Put(Key.of("b1"), value("new")));
    first.say(commit());
    batch.say(lock("b1"));
    assertThat(get(batch, "b1")).isEqualTo(value("new"));
    assertThat(batch.say(commit())).isInstanceOf(TxnResult.Committed.class);
  }
}
