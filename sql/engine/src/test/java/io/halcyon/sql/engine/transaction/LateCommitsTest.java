package io.halcyon.sql.engine.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.LeaseStore;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commits that come later than their session knows: its router has stood still, or the answer was
/// lost. What they rely on holds until they cannot happen any more.
class LateCommitsTest {
  private final SessionRunner first = new SessionRunner();
  private final SessionRunner second = new SessionRunner(first.storage);

  @BeforeEach
  void makeTable() {
    first.run("create table t (id int primary key)");
  }

  private void pass(long seconds) {
    first.storage.now += HlcTimestamp.packMillis(seconds * 1_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select pg_advisory_xact_lock(1); insert into t values (1)",
        "select pg_advisory_lock_shared(1); insert into t values (1)",
        "select pg_advisory_lock(1); alter table t rename to u",
      })
  void nothingIsCommittedUnderALockThatAnotherHasByNow(String work) {
    first.run("begin; " + work);
    pass(31);
    assertThat(second.run("select pg_try_advisory_lock(1)")).containsExactly("t");

    assertThat(first.ask("commit").lines().toString()).contains("40001");
    assertThat(second.run("select id from t")).isEmpty();
  }

  @Test
  void aLockIsNotGivenBackWhileACommitUnderItMayStillHappen() {
    first.run("begin; select pg_advisory_xact_lock(1); insert into t values (1)");
    first.storage.committing =
        _ -> {
          first.storage.committing = _ -> {};
          throw new HalcyonException(new Failure.Ambiguous("no answer"));
        };
    assertThat(first.ask("commit").lines().toString()).contains("40003");

    assertThat(second.run("select pg_try_advisory_lock(1)")).containsExactly("f");
    pass(31);
    assertThat(second.run("select pg_try_advisory_lock(1)")).containsExactly("t");
  }

  @Test
  void norIsTheFenceOfAChangeOfTheSchemaLowered() {
    first.run("begin; alter table t add n int");
    first.storage.committing =
        key -> {
          if (Arrays.equals(key, CatalogStore.versionKey())) {
            throw new HalcyonException(new Failure.Ambiguous("no answer"));
          }
        };
    assertThat(first.ask("commit").lines().toString()).contains("40003");

    assertThat(first.storage.readSnapshot(LeaseStore::fences)).hasSize(1);
  }

  @Test
  void aFenceIsRaisedAgainIfLittleOfItIsLeft() {
    first.run("begin; alter table t add n int");
    pass(6);
    List<Long> expiries = new ArrayList<>();
    first.storage.committing =
        key -> {
          if (Arrays.equals(key, CatalogStore.versionKey())) {
            first
                .storage
                .readSnapshot(LeaseStore::fences)
                .forEach(fence -> expiries.add(fence.until()));
          }
        };

    first.run("commit");

    assertThat(expiries).hasSize(1);
    assertThat(expiries.getFirst())
        .isGreaterThanOrEqualTo(first.storage.now + HlcTimestamp.packMillis(10_000));
    assertThat(first.storage.readSnapshot(LeaseStore::fences)).isEmpty();
  }

  @Test
  void aChangeThatFailsAtItsCommitRemovesItsFence() {
    first.run("begin; alter table t add n int");
    first.storage.committing =
        key -> {
          if (Arrays.equals(key, CatalogStore.versionKey())) {
            throw new HalcyonException(new Failure.Invalid("refused"));
          }
        };

    assertThat(first.sqlState("commit")).isNotNull();
    assertThat(first.storage.readSnapshot(LeaseStore::fences)).isEmpty();
  }

  @Test
  void aLockThatIsGivenBackBoundsNothing() {
    first.run("select pg_advisory_lock(1), pg_advisory_unlock(1)");
    pass(31);
    first.run("begin; select pg_advisory_lock(2); insert into t values (1)");
    pass(29);
    first.run("commit");
    assertThat(second.run("select id from t")).containsExactly("1");
  }
}
