package io.halcyon.backup.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.Store;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.List;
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

  private final BackupDirectory directory;
  private final Store store;
  private final String own;
  private final byte[] text;

  /// Names a claim, which may not be held.
  ///
  /// @param id random; a job keeps it for all its owners
  public BackupClaim(BackupDirectory directory, long id) {
    this.directory = directory;
    this.store = directory.store();
    this.own = "%s-%016x".formatted(SHARED, id);
    this.text = (own + "\n").getBytes(UTF_8);
  }

  /// Takes a claim, unless it is held already.
  ///
  /// @throws BackupException if another writer has begun to use the location
  public static BackupClaim take(BackupDirectory directory, long id) throws IOException {
    BackupClaim claim = new BackupClaim(directory, id);
    if (!claim.isHeld()) {
      claim.take();
    }
    return claim;
  }

  private void take() throws IOException {
    try {
      store.create(SHARED, text);
    } catch (FileAlreadyExistsException e) {
      if (!directory.has(SHARED, text)) {
        throw new BackupException(contended(), e);
      }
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
    if (!isHeld()) {
      throw new BackupException(store.place() + " was deleted while the backup was being written, or is not shared by its writers");
    }
  }

  /// Frees the location of a backup that has failed before it finished any file.
  public void release() throws IOException {
    if (isHeld()) {
      store.remove(own);
      store.remove(SHARED);
    }
  }

  public boolean isHeld() throws IOException {
    return store.size(own) >= 0;
  }

  /// Deletes the files of the claim's backup unless it is complete, and frees the location. May be
  /// repeated; it deletes nothing of a later backup there.
  public void discardUnfinished() throws IOException {
    List<String> files = store.files();
    if (files.contains(BackupDirectory.MANIFEST) || !directory.has(SHARED, text)) {
      return;
    }
    for (String file : files) {
      if (BackupDirectory.isBackupFile(file) && !file.equals(SHARED)) {
        store.remove(file);
      }
    }
    store.removeEmptyFolder(BackupDirectory.DATA);
    store.remove(SHARED);
    store.removeEmptyFolder("");
  }
}
