package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.halcyon.proto.v1.AcquireRequest;
import io.halcyon.proto.v1.AcquireResponse;
import io.halcyon.proto.v1.KeepAliveRequest;
import io.halcyon.proto.v1.LeaseStatus;
import io.halcyon.proto.v1.LeasesGrpc;
import io.halcyon.proto.v1.LocksGrpc;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A client with one address, whose first connection answers nothing.
class SilentConnectionIT {
  private static final LeaseStatus ALIVE = LeaseStatus.newBuilder().setAlive(true).build();

  private final AtomicReference<@Nullable String> silent = new AtomicReference<>();
  private final AtomicReference<@Nullable StreamObserver<LeaseStatus>> unanswered =
      new AtomicReference<>();
  private volatile boolean onlySlow;

  @RegisterExtension final Connected connected = new Connected(new Renewals(), new Acquisitions());

  @Test
  void anUnansweredRenewalIsRepeatedOnANewConnection() {
    try (HalcyonClient client = client()) {
      assertThat(client.leases().keepAlive(1)).isTrue();
    }
  }

  @Test
  void theLateAnswerToAnEarlierRenewalCounts() {
    onlySlow = true;
    try (HalcyonClient client = client()) {
      assertThat(client.leases().keepAlive(1)).isTrue();
    }
  }

  @Test
  void anUnansweredWaitForALockIsRepeatedOnANewConnection() {
    try (HalcyonClient client = client()) {
      assertThat(client.locks().tryLock("l", 1, Duration.ZERO)).isPresent();

      assertThat(client.locks().tryLock("l", 1, Duration.ofMillis(10))).isPresent();
    }
  }

  private HalcyonClient client() {
    Duration pause = Duration.ofMillis(10);
    return HalcyonClient.builder()
        .addresses(connected.router().address())
        .timeout(Duration.ofMinutes(1))
        .retry(new RetryPolicy(Integer.MAX_VALUE, pause, pause, Duration.ofMillis(500)))
        .build();
  }

  private boolean isSilent(StreamObserver<?> call) {
    ((ServerCallStreamObserver<?>) call).setOnCancelHandler(() -> {});
    silent.compareAndSet(null, FakeRouter.PEER.get());
    return FakeRouter.PEER.get().equals(silent.get());
  }

  private final class Renewals extends LeasesGrpc.LeasesImplBase {
    @Override
    public void keepAlive(KeepAliveRequest request, StreamObserver<LeaseStatus> call) {
      if (isSilent(call)) {
        unanswered.compareAndSet(null, call);
        return;
      }
      StreamObserver<LeaseStatus> answered = onlySlow ? unanswered.getAndSet(null) : call;
      if (answered != null) {
        answered.onNext(ALIVE);
        answered.onCompleted();
      }
    }
  }

  private final class Acquisitions extends LocksGrpc.LocksImplBase {
    @Override
    public void acquire(AcquireRequest request, StreamObserver<AcquireResponse> call) {
      if (!isSilent(call) || request.getOnlyIfFree()) {
        call.onNext(AcquireResponse.newBuilder().setAcquired(true).setToken(1).build());
        call.onCompleted();
      }
    }
  }
}
