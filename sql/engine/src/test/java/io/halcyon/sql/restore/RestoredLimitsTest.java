package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A backup carries the limits of databases and roles, and a restore respects them.
class RestoredLimitsTest {
  private static final String LIMITS =
      "SELECT name, parameter, setting FROM halcyon_limits ORDER BY 1, 2";

  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner admin = new SessionRunner(storage);

  RestoredLimitsTest() {
    admin.run("CREATE USER ann");
    admin.run("CREATE TABLE t AS SELECT i, repeat('x', 1000) FROM generate_series(1, 100) i");
    admin.run("CREATE TABLE u (); ALTER TABLE t OWNER TO ann");
  }

  @Test
  void aTenantAboveItsLimitsIsRestoredWithThem() {
    admin.run("ALTER DATABASE halcyon SET halcyon.max_stored_bytes = '10kB'");
    admin.run("ALTER DATABASE halcyon SET halcyon.max_objects = 1");
    admin.run("ALTER ROLE ann SET halcyon.weight = 7");
    MemoryBackup backup = new MemoryBackup(storage);

    InMemoryStorage empty = new InMemoryStorage();
    var _ = backup.restore(new RestoreScope(List.of(), "", ""), empty);
    SessionRunner restored = new SessionRunner(empty);
    assertThat(restored.run(LIMITS)).hasSize(3).isEqualTo(admin.run(LIMITS));
    assertThat(restored.run("SELECT count(*) FROM t")).containsExactly("100");
    assertThat(restored.sqlState("INSERT INTO t VALUES (0)")).isEqualTo("53400");

    var _ = backup.restore(new RestoreScope(List.of(), "halcyon", "twin"), storage);
    assertThat(new SessionRunner(storage).run(LIMITS))
        .contains("twin,halcyon.max_objects,1", "twin,halcyon.max_stored_bytes,10kB");
  }

  @Test
  void aRestoredTableMustFit() {
    MemoryBackup backup = new MemoryBackup(storage);
    var again = new RestoreScope(List.of("t"), "", "again");
    for (String holder : List.of("DATABASE halcyon", "ROLE ann")) {
      for (String limit : List.of("max_stored_bytes = '150kB'", "max_objects = 1")) {
        admin.run("ALTER %s SET halcyon.%s".formatted(holder, limit));
        assertThatThrownBy(() -> backup.restore(again, storage))
            .hasMessageContaining("exceeds halcyon." + limit.substring(0, limit.indexOf(' ')));
        admin.run("ALTER %s RESET ALL".formatted(holder));
      }
    }
    admin.run("ALTER ROLE ann SET halcyon.max_stored_bytes = '250kB'");
    var _ = backup.restore(again, storage);
    assertThat(new SessionRunner(storage).run("SELECT count(*) FROM again")).containsExactly("100");
  }
}
