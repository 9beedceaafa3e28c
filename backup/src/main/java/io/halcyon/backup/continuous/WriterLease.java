package io.halcyon.backup.continuous;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.Store;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a second process from writing an archive.
///
/// A writer creates a file of its own and then lists the others, so of two writers at least one
/// sees the other. It rewrites its file every few seconds; a file that stays unchanged for the
/// timeout is that of a dead writer. This needs neither conditional writes nor synchronized clocks.
///
/// Thread-safe.
final class WriterLease implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WriterLease.class);
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}");
  private static final int RENEWALS_PER_TIMEOUT = 5;
  private static final int POLLS_PER_TIMEOUT = 20;

  /// A renewal changes the file's size, which one request tells on every kind of store.
  private static final int SIZES = 64;

  private final Archive archive;
  private final Store writers;
  private final Duration timeout;
  private final String name = "%016x".formatted(Randomness.identity());
  private final CountDownLatch closed = new CountDownLatch(1);

  /// Guarded by this object's lock.
  private long writes;

  WriterLease(Archive archive, Duration timeout) {
    this.archive = archive;
    this.writers = archive.writers();
    this.timeout = timeout;
  }

  /// Takes the lease, waiting for that of a dead writer to expire.
  ///
  /// @throws BackupException if another writer is alive
  void acquire() throws IOException, InterruptedException {
    renew();
    Thread.ofVirtual().name("halcyon-backup-lease").start(this::keepRenewing);
    Map<String, Long> others = others();
    for (int poll = 0; poll < POLLS_PER_TIMEOUT && !others.isEmpty(); poll++) {
      if (closed.await(timeout.toMillis() / POLLS_PER_TIMEOUT, TimeUnit.MILLISECONDS)) {
        return;
      }
      Map<String, Long> now = others();
      now.keySet().retainAll(others.keySet());
      if (!others.entrySet().containsAll(now.entrySet())) {
        throw new BackupException(
            "another process is writing a continuous backup to %s; stop it, or choose another location"
                .formatted(archive.name()));
      }
      others = now;
    }
    for (String dead : others.keySet()) {
      writers.remove(dead);
    }
  }

  private Map<String, Long> others() throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    for (String file : writers.files()) {
      long size = NAME.matcher(file).matches() && !file.equals(name) ? writers.size(file) : -1;
      if (size >= 0) {
        sizes.put(file, size);
      }
    }
    return sizes;
  }

  private void keepRenewing() {
    try {
      while (!closed.await(timeout.toMillis() / RENEWALS_PER_TIMEOUT, TimeUnit.MILLISECONDS)) {
        try {
          renew();
        } catch (IOException e) {
          log.atWarn()
              .addKeyValue("problem", e.getMessage())
              .log("the writer's lease was not renewed");
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized void renew() throws IOException {
    if (closed.getCount() > 0 && (writes == 0 || writers.size(name) >= 0)) {
      writes++;
      writers.write(name, new byte[1 + (int) (writes % SIZES)]);
    }
  }

  /// @throws BackupException if another writer has taken this one for dead
  void requireHeld() throws IOException {
    if (writers.size(name) < 0) {
      throw new BackupException(
          "another process has taken over " + archive.name() + ", or its files were deleted");
    }
  }

  @Override
  public synchronized void close() throws IOException {
    boolean held = closed.getCount() > 0 && writes > 0;
    closed.countDown();
    if (held) {
      writers.remove(name);
    }
  }
}
