package io.halcyon.router.backup;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.version.Finalization;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.sql.catalog.store.SavedSettings;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.SystemSettings;
import io.halcyon.sql.storage.Storage;
import java.util.Map;

/// Copies the settings of `ALTER SYSTEM` to where backups find them, and applies those of a backup.
/// Every router stores each change that it sees, so the copy ends at the newest. Thread-safe;
/// blocks.
public final class SettingBackups {
  private final ClusterView view;
  private final Storage storage;
  private final JobControl transactions;
  private final SystemSettings settings;

  /// What this router has last stored, or found stored.
  private volatile SavedSettings saved = SavedSettings.NONE;

  public SettingBackups(
      ClusterView view, Storage storage, JobControl transactions, SystemSettings settings) {
    this.view = view;
    this.storage = storage;
    this.transactions = transactions;
    this.settings = settings;
  }

  /// Keeps the copy current between backups, for those of an earlier timestamp. Costs no request
  /// unless a setting has changed.
  public void saveIfChanged() {
    if (!current().equals(saved)) {
      save();
    }
  }

  /// The previous release would leave the copy stale.
  void save() {
    if (Finalization.isDone(storage.clusterVersion())) {
      saved =
          transactions.transact(transaction -> {
            SavedSettings now = current();
            now.store(transaction);
            return now;
          });
    }
  }

  private SavedSettings current() {
    return new SavedSettings(ClusterSettings.ofSql(view.current().state().getSettingsMap()));
  }

  /// Idempotent. The cluster's other settings stay.
  void restore(Map<String, String> values) {
    try {
      values.forEach(settings::alter);
    } catch (SqlError e) {
      if (JobErrors.isTransient(e)) {
        throw new HalcyonException(new Failure.Unavailable(e.message()), e);
      }
      throw e;
    }
  }
}
