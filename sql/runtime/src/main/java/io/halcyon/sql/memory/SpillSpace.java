package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.tenant.FairPool;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.Quota;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.TenantAccount;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The disk space for the spilled rows of all statements of the process, as one tenant sees it.
/// Thread-safe.
///
/// A file is unlinked as soon as it is open, so the operating system frees it when it is closed or
/// the process exits. There is nothing to clean up after a crash.
public final class SpillSpace {
  private final Path directory;
  private final FairPool shared;
  private final AtomicLong written;
  private final TenantAccount account;
  private final PoolShare share;
  private final MemoryPool pool;
  private final @Nullable SessionSpill session;

  /// @param directory the directory for the files; created on first use, accessible only to its
  ///   owner
  /// @param bytesMax the limit on the total size of the files; 0 disables spilling
  public SpillSpace(Path directory, long bytesMax) {
    this(
        directory,
        new FairPool(bytesMax),
        new AtomicLong(),
        TenantAccount.unlisted(Tenant.SYSTEM),
        null);
  }

  private SpillSpace(
      Path directory,
      FairPool shared,
      AtomicLong written,
      TenantAccount account,
      @Nullable SessionSpill session) {
    this.directory = directory;
    this.shared = shared;
    this.written = written;
    this.account = account;
    this.share = shared.spillOf(account);
    this.pool = share.pool();
    this.session = session;
  }

  /// Returns the same space for a tenant. Bytes must be released where they were reserved.
  public SpillSpace of(TenantAccount tenant) {
    return new SpillSpace(directory, shared, written, tenant, null);
  }

  /// Returns the same space for a new file of a session, to be used by that session's thread.
  SpillSpace within(SessionSpill limit) {
    limit.refresh();
    return new SpillSpace(directory, shared, written, account, limit);
  }

  /// Returns the system's directory for temporary files.
  public static Path systemDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir", "."));
  }

  /// Returns whether spilling is enabled.
  public boolean isEnabled() {
    return pool.bytesMax() > 0;
  }

  /// Returns whether work that can do without disk space may write this many bytes. Such work
  /// leaves half of the space, and of the tenant's limit, to statements that would fail without it.
  public boolean hasSpare(long count) {
    return pool.bytes() + count <= pool.bytesMax() / 2 && account.spill().leavesFree(count, 2);
  }

  /// Returns how many bytes all tenants use.
  public long bytes() {
    return pool.bytes();
  }

  /// Returns how many bytes have been written since the process began.
  public long written() {
    return written.get();
  }

  /// Opens a new file that no other user can open.
  public FileChannel open() {
    try {
      if (!StrictFiles.isDirectory(directory)) {
        Files.createDirectories(directory, ofUserAlone());
      }
      // The file is readable only by its owner, and is never an existing one.
      Path file = Files.createTempFile(directory, "halcyon-spill-", ".rows");
      try {
        return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw failed("create", e);
    }
  }

  private FileAttribute<?>[] ofUserAlone() {
    boolean posix = directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    return posix
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
        }
        : new FileAttribute<?>[0];
  }

  /// Reserves disk space for bytes that are about to be written.
  ///
  /// @throws SqlError 53100 if the space is exhausted, 53400 if they exceed a `temp_file_limit`
  public void reserve(long count) {
    if (!pool.tryReserve(count)) {
      throw refusal();
    }
    if (session != null) {
      try {
        session.reserve(count);
      } catch (SqlError exceeded) {
        pool.release(count);
        throw exceeded;
      }
    }
    written.addAndGet(count);
  }

  private SqlError refusal() {
    Quota quota = share.exceededQuota();
    if (quota != null) {
      return new SqlError(
              SqlState.CONFIGURATION_LIMIT_EXCEEDED,
              "temporary file size exceeds " + quota.description())
          .withDetail("The limit covers all of its sessions on this router.")
          .withHint("Sort or write fewer rows at once, or ask a superuser to raise the limit.");
    }
    return new SqlError(SqlState.DISK_FULL, "temporary files take too much disk space")
        .withDetail(
            "All statements of this router may use %d bytes together. %s"
                .formatted(pool.bytesMax(), FairShare.RESERVE_NOTE))
        .withHint("Read fewer rows or columns, or raise router.sql.spill-bytes-max.");
  }

  public void release(long count) {
    pool.release(count);
    if (session != null) {
      session.release(count);
    }
  }

  /// Converts an I/O failure to the error for the client.
  public SqlError failed(String what, IOException failure) {
    String reason = String.valueOf(failure.getMessage());
    boolean full = reason.contains("No space left") || reason.contains("quota exceeded");
    return new SqlError(
        full ? SqlState.DISK_FULL : SqlState.IO_ERROR,
        "could not %s a temporary file: %s".formatted(what, full ? "no space left" : reason));
  }
}
