package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.maintenance.ScrubThrottle;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Verifies the checksum of every entry in the files of a log that is in use.
///
/// The tail of the open segment may be partly written at any moment, so a bad entry is checked
/// again. A write in progress completes or advances within seconds, whereas damage stays at the
/// same position.
public final class LogScrub {
  private static final int CHECKS = 3;
  private static final long RECHECK_MILLIS = 1_000;

  private LogScrub() {}

  /// Returns false if the throttle stopped the scrub early.
  ///
  /// @throws HalcyonException with `Corrupted` on damage or a read error
  public static boolean run(ShardId shard, Path current, ScrubThrottle throttle)
      throws IOException, InterruptedException {
    for (Path file : LogSegments.files(current)) {
      Optional<String> damage;
      try {
        damage = damage(file);
      } catch (ReadErrors.UnreadableFileException e) {
        throw new HalcyonException(e.failure(shard), e);
      }
      if (damage.isPresent()) {
        throw new HalcyonException(new Failure.Corrupted(shard, damage.get()));
      }
      if (!throttle.onRead(StrictFiles.sizeOrZero(file))) {
        return false;
      }
    }
    return true;
  }

  private static Optional<String> damage(Path file) throws IOException, InterruptedException {
    try {
      long wrong = LogSegments.firstBadPosition(file);
      return wrong >= 0 && persists(file, wrong)
          ? Optional.of("log file " + file.getFileName() + " is damaged at byte " + wrong)
          : Optional.empty();
    } catch (NoSuchFileException _) {
      // The segment was renamed on closing, or purged. The next scrub reads it if it still exists.
      return Optional.empty();
    }
  }

  private static boolean persists(Path file, long wrong) throws IOException, InterruptedException {
    for (int look = 1; look < CHECKS; look++) {
      new CountDownLatch(1).await(RECHECK_MILLIS, TimeUnit.MILLISECONDS);
      if (LogSegments.firstBadPosition(file) != wrong) {
        return false;
      }
    }
    return true;
  }
}
