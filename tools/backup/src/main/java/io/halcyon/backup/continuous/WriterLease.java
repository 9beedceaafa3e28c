package io.halcyon.backup.continuous;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.Store;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A lease that prevents a second process from writing an archive.
///
/// A writer creates its own lease file and then lists the others, so at least one of two writers
/// sees the other. It rewrites its file every few seconds. A file that stays unchanged for the
/// timeout belongs to a dead writer. This needs neither conditional writes nor synchronized clocks.
///
/// A versioned bucket retains every rewrite, so the holder periodically switches to a new file. A
/// contender watches only the files of its first listing, and treats a deleted file as released.
/// The holder therefore keeps renewing its previous file until a listing shows no contender. Any
/// later contender sees the new file.
///
/// Thread-safe.
final class WriterLease implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WriterLease.class);
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}");
  private static final int RENEWALS_PER_TIMEOUT = 5;
  private static final int POLLS_PER_TIMEOUT = 20;

  /// A file is renewed at most twice this many times. MinIO warns about objects with 100 versions.
  static final int RENEWALS_PER_FILE = 8 * RENEWALS_PER_TIMEOUT;

  /// A renewal changes the file's size, which every kind of store returns in one request.
  private static final int SIZES = 64;

  private final Archive archive;
  private final Store writers;
  private final Duration timeout;
  private final CountDownLatch closed = new CountDownLatch(1);

  // Guarded by this object's lock.
  private final Deque<String> files = new ArrayDeque<>(); // one or two, the newest last
  private long renewals;
  private int renewalsOfNewest;
  private boolean acquired;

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
    synchronized (this) {
      acquired = true;
    }
  }

  private synchronized Map<String, Long> others() throws IOException {
    Map<String, Long> sizes = new HashMap<>();
    for (String file : writers.files()) {
      long size = NAME.matcher(file).matches() && !files.contains(file) ? writers.size(file) : -1;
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

  /// Renews the lease. Does nothing once another writer has taken it over.
  synchronized void renew() throws IOException {
    if (closed.getCount() == 0 || !isHeld()) {
      return;
    }
    renewals++;
    renewalsOfNewest++;
    for (String file : files) {
      write(file);
    }
    boolean due = acquired && renewalsOfNewest >= RENEWALS_PER_FILE;
    if (files.size() > 1) {
      dropPreviousFile(due);
    }
    if (files.isEmpty() || due) {
      String file = "%016x".formatted(Randomness.identity());
      write(file);
      files.addLast(file);
      renewalsOfNewest = 0;
    }
  }

  private void write(String file) throws IOException {
    writers.write(file, new byte[1 + (int) (renewals % SIZES)]);
  }

  /// @param overdue whether to evict contenders, which have had several timeouts to give up. A
  ///   contender that is only paused finds its file deleted before it writes anything
  private void dropPreviousFile(boolean overdue) throws IOException {
    Set<String> contenders = others().keySet();
    if (contenders.isEmpty() || overdue) {
      for (String contender : contenders) {
        writers.remove(contender);
      }
      writers.remove(files.removeFirst());
    }
  }

  private boolean isHeld() throws IOException {
    for (String file : files) {
      if (writers.size(file) < 0) {
        return false;
      }
    }
    return true;
  }

  /// @throws BackupException if another writer has taken over the lease
  synchronized void requireHeld() throws IOException {
    if (files.isEmpty() || !isHeld()) {
      throw new BackupException(
          "another process has taken over " + archive.name() + ", or its files were deleted");
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed.countDown();
    while (!files.isEmpty()) {
      writers.remove(files.removeFirst());
    }
  }
}
