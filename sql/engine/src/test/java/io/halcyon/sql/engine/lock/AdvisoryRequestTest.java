package io.halcyon.sql.engine.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.engine.InMemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdvisoryRequestTest {
  private static final long LEASE_TICKS = HlcTimestamp.packMillis(3_600_000);

  private final InMemoryStorage storage = new InMemoryStorage();
  private long sessions;

  /// Returns an exclusive request of a new session.
  private AdvisoryRequest request() {
    AdvisoryRequest request = new AdvisoryRequest(0, 7, ++sessions, true);
    request.startWaiting();
    return request;
  }

  private boolean isGranted(AdvisoryRequest request) {
    return storage.transact(transaction -> request.attempt(transaction, LEASE_TICKS)) != 0;
  }

  private void release() {
    storage.update(transaction -> AdvisoryLockStore.write(transaction, 0, 7, List.of()));
  }

  private void passSeconds(int seconds) {
    storage.now += HlcTimestamp.packMillis(1_000L * seconds);
  }

  @Test
  void aWaiterThatStopsPollingLosesItsPlace() {
    AdvisoryRequest next = request();
    assertThat(isGranted(request())).isTrue();
    assertThat(isGranted(request())).isFalse();
    release();

    assertThat(isGranted(next)).isFalse();
    passSeconds(11);
    assertThat(isGranted(next)).isTrue();
  }

  @Test
  void aWaiterThatKeepsPollingKeepsItsPlace() {
    AdvisoryRequest first = request();
    AdvisoryRequest second = request();
    assertThat(isGranted(request())).isTrue();
    assertThat(isGranted(first)).isFalse();
    for (int i = 0; i < 5; i++) {
      passSeconds(4);
      assertThat(isGranted(second)).isFalse();
      assertThat(isGranted(first)).isFalse();
    }
    release();

    assertThat(isGranted(second)).isFalse();
    assertThat(isGranted(first)).isTrue();
  }
}
