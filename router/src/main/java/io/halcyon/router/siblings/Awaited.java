package io.halcyon.router.siblings;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.transact.TransactionDesk;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A {@link TransactionDesk} callback that a blocking thread can wait for.
final class Awaited<R> implements TransactionDesk.Reply<R> {
  private final CompletableFuture<Supplier<R>> outcome = new CompletableFuture<>();

  private Awaited() {}

  /// @throws HalcyonException if the call fails
  static <R> R of(Consumer<TransactionDesk.Reply<R>> call) {
    Awaited<R> reply = new Awaited<>();
    call.accept(reply);
    return reply.outcome.join().get();
  }

  @Override
  public void answered(R response) {
    outcome.complete(() -> response);
  }

  @Override
  public void failed(Failure failure) {
    outcome.complete(() -> {
      throw new HalcyonException(failure);
    });
  }
}
