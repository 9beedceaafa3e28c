package io.halcyon.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.Store;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.Set;

/// The exclusive right to write one backup to a location.
///
/// A conditional write of `CLAIM` chooses one of several writers. Some object stores ignore the
/// condition, so that writer also creates `CLAIM-ID` and then lists the location: of two writers,
/// at least one sees the other. Both files stay, so that a backup needs no permission to delete.
///
/// Immutable; thread-safe.
public final class BackupClaim {
  private static final String SHARED = "CLAIM";

  /// Matches the names of a claim's files.
  static final String FILES = SHARED + "(-[0-9a-f]{16})?";

  private final Store store;
  private final String own = "%s-%016x".formatted(SHARED, Randomness.identity());

  private BackupClaim(Store store) {
    this.store = store;
  }

  /// @throws BackupException if another writer has begun to use the location
  public static BackupClaim take(BackupDirectory directory) throws IOException {
    BackupClaim claim = new BackupClaim(directory.store());
    claim.take();
    return claim;
  }

  private void take() throws IOException {
    byte[] text = (own + "\n").getBytes(UTF_8);
    try {
      store.create(SHARED, text);
    } catch (FileAlreadyExistsException e) {
      throw new BackupException(contended(), e);
    }
    store.write(own, text);
    // A writer that is about to lose may have a temporary file.
    if (!Set.of(SHARED, SHARED + ".tmp", own).containsAll(store.files())) {
      release();
      throw new BackupException(contended());
    }
  }

  private String contended() {
    return "another backup is being written to " + store.place() + "; choose a new location";
  }

  /// Returns whether a backup has begun in a location.
  public static boolean isTaken(BackupDirectory directory) throws IOException {
    return directory.store().size(SHARED) >= 0;
  }

  /// @throws BackupException if the location has been deleted since the claim was taken
  public void requireHeld() throws IOException {
    if (store.size(own) < 0) {
      throw new BackupException(store.place() + " was deleted while the backup was being written");
    }
  }

  /// Frees the location of a backup that has failed before it finished any file.
  public void release() throws IOException {
    if (store.size(own) >= 0) {
      store.remove(own);
      store.remove(SHARED);
    }
  }
}
