package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationNotesTest {
  @Test
  void aRestoreSaysWhatHappensToEachPublication() {
    SessionRunner sql = new SessionRunner();
    sql.run(
        """
        create schema s; create table t (a int primary key);
        create publication standby for all tables; create publication listed for table t;
        create publication of_s for tables in schema s with (publish = 'update')
        """);
    MemoryBackup backup = new MemoryBackup(sql.storage);
    sql.run("drop table t");
    String sent = ", and sends every restored row as an insert: subscribers need that table, empty";

    assertThat(backup.restore(new RestoreScope(List.of("t"), "", ""), sql.storage))
        .containsExactly(
            "publication standby publishes table t" + sent,
            "publication listed had table t in the backup, and does not publish the restored table");
    assertThat(backup.restore(new RestoreScope(List.of("t"), "", "s.twin"), sql.storage))
        .containsExactly(
            "publication standby publishes table twin" + sent,
            "publication of_s publishes table twin, but not the restored rows");
    assertThat(backup.restore(new RestoreScope(List.of(), "halcyon", "again"), sql.storage))
        .hasSize(3)
        .allMatch(note -> note.contains("is restored without replication slots"));
  }
}
