package io.halcyon.raftstorage.engine.ingest;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.raftstorage.entry.SstFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Decides how long a replica retains each staged file. A file stays as long as the log may have an
/// entry that references it (S3), or for a grace period if no such entry has arrived. Does no I/O.
/// Thread-safe.
public final class FileRetention {
  /// An unclaimed file survives this many sweeps, which run about once a second.
  public static final int GRACE_SWEEPS = 120;

  private enum Use {
    UNCLAIMED,
    /// The leader is appending the file's entry.
    PROPOSED,
    /// The file's entry may be anywhere in the log.
    UNLOCATED,
    /// The file's entry, if any, is at or below the claim's index.
    LOCATED
  }

  private static final class Claim {
    private Use use = Use.UNCLAIMED;
    private long index;
    private int sweeps;
  }

  @GuardedBy("this")
  private final Map<SstFile, Claim> claims = new LinkedHashMap<>();

  /// Registers a file that has become durable, or restarts its grace period.
  public synchronized void staged(SstFile file) {
    claims.computeIfAbsent(file, _ -> new Claim()).sweeps = 0;
  }

  public synchronized boolean contains(SstFile file) {
    return claims.containsKey(file);
  }

  /// Retains a file for the entry at `index`. Returns false if the file is not staged.
  public synchronized boolean claim(SstFile file, long index) {
    return set(file, Use.LOCATED, index);
  }

  /// Retains a file until {@link #claim} or {@link #claimAnywhere}. Returns false if the file is
  /// not staged.
  public synchronized boolean pin(SstFile file) {
    return set(file, Use.PROPOSED, 0);
  }

  /// Retains a file for an entry that may be anywhere in the current log, as after a restart.
  public synchronized void claimAnywhere(SstFile file) {
    var _ = set(file, Use.UNLOCATED, 0);
  }

  @GuardedBy("this")
  private boolean set(SstFile file, Use use, long index) {
    Claim claim = claims.get(file);
    if (claim != null) {
      claim.use = use;
      claim.index = Math.max(claim.index, index);
    }
    return claim != null;
  }

  /// Unregisters and returns the files that can be deleted.
  ///
  /// @param firstIndex the entries before this index are durably purged
  /// @param lastIndex reads the log's last index
  public List<SstFile> sweep(long firstIndex, LongSupplier lastIndex) {
    // The log's end is read after the files are chosen, and outside the monitor.
    for (SstFile file : select(claim -> claim.use == Use.UNLOCATED)) {
      var _ = claim(file, lastIndex.getAsLong());
    }
    synchronized (this) {
      claims.values().forEach(claim -> claim.sweeps++);
      List<SstFile> released =
          select(claim ->
              switch (claim.use) {
                case UNCLAIMED -> claim.sweeps > GRACE_SWEEPS;
                case PROPOSED, UNLOCATED -> false;
                case LOCATED -> claim.index < firstIndex;
              });
      for (SstFile file : released) {
        claims.remove(file);
      }
      return released;
    }
  }

  /// Returns the size of the files that are retained for the entries from `first` to `last`.
  public long bytesOf(long first, long last) {
    return select(claim -> claim.use == Use.LOCATED && claim.index >= first && claim.index <= last)
        .stream()
        .mapToLong(SstFile::bytes)
        .sum();
  }

  public synchronized boolean isEmpty() {
    return claims.isEmpty();
  }

  private synchronized List<SstFile> select(Predicate<Claim> which) {
    return claims.entrySet().stream()
        .filter(each -> which.test(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
