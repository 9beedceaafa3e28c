package io.halcyon.node.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.wire.OpKind;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.txnwire.TenantTag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ScanQueueTest {
  private final FakeClock clock = new FakeClock();
  private final ScanQueue scans = new ScanQueue(2, clock);
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<Long> served = new ArrayList<>();

  private Answer page(int database, long snapshot) {
    Call call =
        Call.newBuilder()
            .setShardFragment(ShardFragmentRequest.newBuilder().setReadTimestamp(snapshot))
            .build();
    byte[] body = TenantTag.append(call.toByteArray(), WeightedTenant.of(new Tenant(database, 1)));
    Answer answer = new Answer();
    scans.submit(
        Requests.request(OpKind.READ_CALL, body), answer, pool::add, () -> served.add(snapshot));
    return answer;
  }

  private void serveAll() {
    while (!pool.isEmpty()) {
      pool.remove().run();
    }
  }

  @Test
  void anotherTenantsPageFindsAThreadBehindAnyBacklog() {
    for (int i = 0; i < 32; i++) {
      page(1, 1);
    }
    page(2, 2);

    assertThat(pool).hasSize(ScanQueue.threads(2));
    serveAll();
    assertThat(served).hasSize(33);
    assertThat(served.indexOf(2L)).isEqualTo(ScanQueue.threads(2) - 1);
  }

  @Test
  void aPageKeepsItsPlaceOnlyWhileItsRouterProbes() {
    for (int i = 0; i < 4; i++) {
      page(1, 1);
    }
    Answer cancelled = page(1, 2);
    page(1, 3);

    clock.advanceMillis(Requests.DEADLINE_MILLIS);
    scans.onProbe(3);
    clock.advanceMillis(1);
    serveAll();

    assertThat(served).containsExactly(1L, 1L, 1L, 1L, 3L);
    assertThat(cancelled.failure()).isInstanceOf(Failure.DeadlineExceeded.class);
  }
}
