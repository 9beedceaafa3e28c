package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.version.Finalization;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A backup must not take new formats into a cluster in which the previous release may run.
class BackupVersionTest {
  private static final RestoreScope EVERYTHING = new RestoreScope(List.of(), "", "");

  private final InMemoryStorage target = new InMemoryStorage();

  private static MemoryBackup backupAt(int clusterVersion) {
    InMemoryStorage source = new InMemoryStorage();
    source.level = clusterVersion;
    new SessionRunner(source)
        .run("create table t (c text collate \"C\"); insert into t values ('É')");
    return new MemoryBackup(source);
  }

  @Test
  void thatOfAFinalizedClusterNeedsAFinalizedOne() {
    MemoryBackup backup = backupAt(Finalization.AFTER);
    target.level = Finalization.BEFORE;

    assertThatThrownBy(() -> backup.restore(EVERYTHING, target))
        .hasMessageContaining("until the upgrade is finalized");

    target.level = Finalization.AFTER;
    var _ = backup.restore(EVERYTHING, target);
    assertThat(new SessionRunner(target).run("select lower(c) from t")).containsExactly("É");
  }

  @ParameterizedTest
  @CsvSource({"21, 1", "22, 0"})
  void onlyThatOfAVersionBelow22HasItsIndexesRebuilt(int clusterVersion, int invalid) {
    InMemoryStorage source = new InMemoryStorage();
    source.level = clusterVersion;
    new SessionRunner(source).run("create table t (c text); create index on t (lower(c))");

    assertThat(new MemoryBackup(source).restore(EVERYTHING, target)).hasSize(invalid);
  }

  @Test
  void thatOfAnUnfinalizedClusterRestoresIntoAnother() {
    target.level = Finalization.BEFORE;

    var _ = backupAt(Finalization.BEFORE).restore(EVERYTHING, target);

    assertThat(new SessionRunner(target).run("select lower(c) from t")).containsExactly("É");
  }
}
