package io.halcyon.router.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.router.activity.LockWaitMeter;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockWaitTrackerTest {
  private static final long MS = 1_000_000;
  private static final TxnRef TXN =
      new TxnRef(new TxnId(new RequestId(1, 1, 1), 1, 0), Key.of("a"));
  private static final Response PREPARED = new Response.Prepared(1);

  private final LockWaitMeter meter = new LockWaitMeter();
  private final LockWaitTracker tracker = new LockWaitTracker();

  LockWaitTrackerTest() {
    tracker.setMeter(meter);
  }

  private static Request prepare(String key) {
    return new Request.Prepare(
        TXN, List.of(new Write(Key.of(key), Value.EMPTY, 1, Write.Kind.PUT, true, 0)), 1);
  }

  private void waitsForA() {
    tracker.onResponse(
        prepare("a"), new Response.Waiting(Key.of("a"), List.of(), 50), 50, 0, 51 * MS);
  }

  @Test
  void aSlowWriteIsNoLockWait() {
    tracker.onResponse(prepare("a"), PREPARED, 0, 0, 900 * MS);

    assertThat(meter.nanos(900 * MS)).isZero();
  }

  @Test
  void shortWaitsOnTwoShardsCountOnce() {
    tracker.onResponse(prepare("a"), PREPARED, 20, 0, 25 * MS);
    tracker.onResponse(prepare("b"), PREPARED, 30, 0, 35 * MS);

    assertThat(meter.nanos(40 * MS)).isEqualTo(30 * MS);
  }

  @Test
  void aWaitEndsWhenItsOwnLockIsGranted() {
    waitsForA();
    tracker.onResponse(prepare("b"), PREPARED, 0, 0, 55 * MS);
    assertThat(meter.nanos(70 * MS)).isEqualTo(70 * MS);

    tracker.onResponse(prepare("a"), PREPARED, 20, 60 * MS, 500 * MS);

    assertThat(meter.nanos(600 * MS)).isEqualTo(80 * MS);
    assertThat(tracker.current()).isNull();
  }

  @Test
  void aFailoverIsNoLockWait() {
    waitsForA();
    tracker.onFailure(prepare("a"), 60 * MS);

    assertThat(meter.nanos(5_000 * MS)).isEqualTo(60 * MS);
  }

  @Test
  void aReadWaitsWhileItPushesTheOwnerOfAnIntent() {
    Request push = new Request.Push(TXN, 5, 10);
    tracker.onRequest(push, 3 * MS);
    tracker.onResponse(push, new Response.Pending(5, 0, List.of()), 0, 3 * MS, 15 * MS);

    assertThat(meter.nanos(20 * MS)).isEqualTo(12 * MS);
  }
}
