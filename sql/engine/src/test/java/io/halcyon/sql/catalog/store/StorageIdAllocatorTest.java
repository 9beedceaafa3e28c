package io.halcyon.sql.catalog.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Colocation groups that run out of storage ids.
class StorageIdAllocatorTest {
  private static final int GROUP = DatabaseDescriptor.FIRST.colocationGroup();

  private final SessionRunner sql = new SessionRunner();

  private void leave(int group, int ids) {
    sql.storage.store(
        StorageIdAllocator.counterKey(StoredKey.firstColocatedStorageId(group)),
        ByteBuffer.allocate(Integer.BYTES)
            .putInt(StoredKey.COLOCATION_GROUP_STORAGE_IDS - ids)
            .array());
  }

  private List<String> groups() {
    return sql.run(
        "select coalesce(colocation_group, -1) from halcyon_table_placement order by tablename");
  }

  @Test
  void aFullGroupPassesNewTablesAndIndexesToTheNext() {
    leave(GROUP, 1);

    sql.run("create table a (k int primary key, v int)");
    sql.run("insert into a select g, -g from generate_series(1, 6000) g");
    sql.run("create index on a (v) with (local)");
    sql.run("create table b (k serial)");

    assertThat(groups()).containsExactly("" + GROUP, "" + (GROUP + 1));
    assertThat(sql.run("select k from a where v = -7")).containsExactly("7");
  }

  @Test
  void shardsJoinOnlyTablesOfOneLocation() {
    for (String table : List.of("a", "b", "c", "d")) {
      sql.run(
          "create table %s (k int primary key) with (key_blocks = off, placement = %s)"
              .formatted(table, table.equals("d") ? "spread" : "colocated"));
      sql.run("begin isolation level repeatable read");
      sql.run("insert into %s select generate_series(1, 6000); commit".formatted(table));
      if (table.equals("b")) {
        leave(GROUP, 0);
      }
    }
    sql.run("analyze");
    sql.run("set halcyon.disabled_rules = 'broadcast_join'");

    assertThat(groups()).containsExactly("" + GROUP, "" + GROUP, "" + (GROUP + 1), "-1");
    assertThat(Stream.of("b", "c", "d").filter(other -> joinsAtShards("a", other)))
        .containsExactly("b");
  }

  private boolean joinsAtShards(String left, String right) {
    return sql
        .run("explain select count(*) from %s join %s using (k)".formatted(left, right))
        .stream()
        .anyMatch(line -> line.contains("Colocated Join"));
  }

  @Test
  void tablesAreSpreadWhenAllGroupsAreFull() {
    IntStream.range(0, ColocationGroups.COUNT).forEach(group -> leave(group, 0));

    sql.run("create table a (k serial); insert into a default values");

    assertThat(groups()).containsExactly("-1");
  }
}
