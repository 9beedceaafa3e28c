package io.halcyon.verify.database;

import io.halcyon.client.Fence;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Program;
import io.halcyon.client.Write;
import io.halcyon.client.WriteOptions;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Locks through the Java client. A lock and its counter are placed independently, so mostly on
/// different shards.
record ClientLocking(HalcyonClient client, String prefix) implements Locking {
  private static final Duration TTL = Duration.ofSeconds(1);

  @Override
  public Optional<Grant> tryLock(String lock) {
    if (client.locks().holder(prefix + lock).isPresent()) {
      return Optional.empty(); // avoids creating a lease
    }
    long lease = client.leases().create(TTL);
    return client
        .locks()
        .tryLock(prefix + lock, lease, Duration.ZERO)
        .map(held -> new Grant(lock, lease, held.fence().token()));
  }

  @Override
  public void revoke(Grant grant) {
    client.leases().revoke(grant.lease());
  }

  @Override
  public OptionalLong increment(Grant grant) {
    Program program = Program.of(Write.increment(prefix + grant.lock() + "/counter", 1));
    WriteOptions fenced =
        WriteOptions.DEFAULT.withFence(new Fence(prefix + grant.lock(), grant.token()));
    try {
      return OptionalLong.of(
          Long.parseLong(client.execute(program, fenced).action(0).entry().orElseThrow().text()));
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.WrongValue) {
        return OptionalLong.empty();
      }
      throw e;
    }
  }
}
