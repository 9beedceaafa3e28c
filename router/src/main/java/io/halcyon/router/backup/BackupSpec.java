package io.halcyon.router.backup;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.series.Scope;
import io.halcyon.router.destination.DestinationPath;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.lexer.QuotedName;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a backup or restore job does. It is stored as JSON, and names only a destination.
///
/// @param database as in SQL, like `tables` and `newName`; empty for all
/// @param prefix in hexadecimal; null for all keys
/// @param at packed timestamp; 0 for now, or the latest
/// @param base the path of an incremental backup's base
/// @param everyMillis the time between the backups or rounds of a job that has no end; else 0
/// @param rate the bytes that each router reads in a second at most; 0 for no limit
/// @param request identifies the request that started a job with an end; 0 if none does
public record BackupSpec(
    Mode mode,
    DestinationPath place,
    String database,
    List<String> tables,
    @Nullable String prefix,
    long at,
    @Nullable String base,
    String schedule,
    boolean newest,
    boolean overwrite,
    String newName,
    long everyMillis,
    long fullEveryMillis,
    long keepMillis,
    long rate,
    long request) {
  static final JobKind<BackupSpec> BACKUP = kind("backup", JobKind.Lifetime.FINITE);
  static final JobKind<BackupSpec> RECURRING =
      kind("recurring backup", JobKind.Lifetime.CONTINUOUS);
  static final JobKind<BackupSpec> CONTINUOUS =
      kind("continuous backup", JobKind.Lifetime.CONTINUOUS);
  static final JobKind<BackupSpec> RESTORE = kind("restore", JobKind.Lifetime.FINITE);
  static final List<JobKind<BackupSpec>> KINDS = List.of(BACKUP, RECURRING, CONTINUOUS, RESTORE);

  /// The command whose work the job does.
  public enum Mode {
    CREATE,
    ROTATE,
    CONTINUOUS,
    RESTORE
  }

  public BackupSpec {
    tables = List.copyOf(tables);
  }

  private static JobKind<BackupSpec> kind(String name, JobKind.Lifetime lifetime) {
    return new JobKind<>(name, BackupSpec.class, lifetime);
  }

  JobKind<BackupSpec> kind() {
    return switch (mode) {
      case CREATE -> BACKUP;
      case ROTATE -> everyMillis == 0 ? BACKUP : RECURRING;
      case CONTINUOUS -> CONTINUOUS;
      case RESTORE -> RESTORE;
    };
  }

  Scope scope() {
    return new Scope(
        range(), database.isEmpty() ? "" : QuotedName.joined(QuotedName.parts(database)));
  }

  KeyRange range() {
    return prefix == null ? KeyRange.ALL : KeyRange.prefix(HexFormat.of().parseHex(prefix));
  }
}
