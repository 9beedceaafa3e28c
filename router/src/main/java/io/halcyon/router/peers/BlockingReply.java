package io.halcyon.router.peers;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.router.txn.admin.TransactionAdmin;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A {@link TransactionAdmin} callback that a blocking thread can wait for.
final class BlockingReply<R> implements TransactionAdmin.Reply<R> {
  private final CompletableFuture<Supplier<R>> outcome = new CompletableFuture<>();

  private BlockingReply() {}

  /// @throws HalcyonException if the call fails
  static <R> R await(Consumer<TransactionAdmin.Reply<R>> call) {
    BlockingReply<R> reply = new BlockingReply<>();
    call.accept(reply);
    return reply.outcome.join().get();
  }

  @Override
  public void onResponse(R response) {
    outcome.complete(() -> response);
  }

  @Override
  public void onFailure(Failure failure) {
    outcome.complete(() -> {
      throw new HalcyonException(failure);
    });
  }
}
