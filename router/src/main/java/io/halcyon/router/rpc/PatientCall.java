package io.halcyon.router.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.room.Share;
import io.halcyon.sql.context.Client.ClientGone;
import java.io.EOFException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A call as the way back to its client: whoever sends waits while the transport is full.
///
/// One thread sends; {@link #wake} and {@link #gone} are for any.
final class PatientCall<A> {
  private final ServerCallStreamObserver<A> call;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private boolean gone; // guarded by the lock

  PatientCall(ServerCallStreamObserver<A> call) {
    this.call = call;
  }

  void wake() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void gone() {
    lock.lock();
    try {
      gone = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// @param share what the sender holds meanwhile, if anything: it is given up if the client stalls
  ///   while others lack that
  /// @throws ClientGone if there is nobody to send to any more
  void send(A response, @Nullable Share share) {
    lock.lock();
    try {
      while (!gone && !call.isReady()) {
        if (share != null) {
          share.stalled(this::gone);
        }
        changed.await();
      }
      if (gone) {
        throw new ClientGone(new EOFException("the call was cancelled"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientGone(e);
    } finally {
      lock.unlock();
    }
    if (share != null) {
      share.moved();
    }
    call.onNext(response);
  }

  void complete() {
    call.onCompleted();
  }

  void fail(Failure failure) {
    call.onError(Failures.exception(failure));
  }
}
