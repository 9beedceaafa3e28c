package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Restored tables and sequences are colocated with the database that they are restored into.
class RestoredColocationTest {
  private static final String TABLES =
      """
      create table near (k serial primary key, v int) with (placement = colocated);
      create table wide (k int primary key) with (placement = spread);
      insert into near (v) select generate_series(1, 6000); insert into wide values (1)
      """;

  private final SessionRunner source = new SessionRunner();
  private final SessionRunner target = new SessionRunner();

  @BeforeEach
  void fill() {
    source.run("create database shop");
    SessionRunner shop = SessionRunner.inDatabase(source.storage, "shop");
    shop.run(TABLES);
    shop.run("create index on near (v)");
  }

  private void restore(List<String> tables, String database, String name, SessionRunner into) {
    new MemoryBackup(source.storage)
        .restore(new RestoreScope(tables, database, name), into.storage);
  }

  /// Checks that a database's tables work and that a new one joins them, and returns their group.
  private static int groupOf(SessionRunner cluster, String database) {
    SessionRunner sql = SessionRunner.inDatabase(cluster.storage, database);
    assertThat(sql.run("select k from near where v = 7")).containsExactly("7");
    assertThat(sql.run("insert into near (v) values (0) returning k > 6000")).containsExactly("t");
    sql.run("create table later ()");
    List<String> groups =
        sql.run(
            "select distinct colocation_group from halcyon_table_placement where tablename <> 'wide'");
    assertThat(groups).hasSize(1);
    return Integer.parseInt(groups.getFirst());
  }

  private static Stream<Integer> groupsOfKeys(SessionRunner cluster) {
    return cluster.storage.committed().keySet().stream()
        .map(StoredKey::colocationGroup)
        .filter(group -> group >= 0)
        .distinct();
  }

  @Test
  void aWholeCatalogIsDealtOutOverTheShardsOfItsNewCluster() {
    source.run("create database other");
    SessionRunner.inDatabase(source.storage, "other").run(TABLES);
    source.run(TABLES);
    target.storage.placement().shards = 3;

    restore(List.of(), "", "", target);

    List<Integer> groups =
        Stream.of("halcyon", "shop", "other").map(name -> groupOf(target, name)).toList();
    assertThat(groups).extracting(group -> group % 3).containsExactlyInAnyOrder(0, 1, 2);
    assertThat(groupsOfKeys(target)).containsExactlyInAnyOrderElementsOf(groups);
    assertThat(
            target.run(
                "select mode, placement from halcyon_table_placement where tablename <> 'later' order by 1"))
        .containsExactly("colocated,colocated", "spread,spread");
  }

  @Test
  void aCopyOfADatabaseGetsAGroupOfItsOwn() {
    source.run(TABLES);

    restore(List.of(), "shop", "copy", source);
    restore(List.of(), "halcyon", "first", source);

    assertThat(Stream.of("halcyon", "shop", "copy", "first").map(name -> groupOf(source, name)))
        .doesNotHaveDuplicates();
  }

  @Test
  void aTableJoinsTheGroupOfItsTargetDatabase() {
    target.run("create database earlier");
    target.run("create database shop");

    restore(List.of("shop.public.near"), "", "", target);

    int group = groupOf(target, "shop");
    assertThat(group).isNotEqualTo(groupOf(source, "shop"));
    assertThat(groupsOfKeys(target)).containsExactly(group);
  }

  @Test
  void theTablespaceOfTheTargetDatabaseTakesPrecedence() {
    target.run("create tablespace eu with (labels = 'region=eu')");
    target.run("create database shop tablespace eu");

    restore(List.of("shop.public.near"), "", "", target);

    assertThat(
            SessionRunner.inDatabase(target.storage, "shop")
                .run("select placement, mode, tablespace from halcyon_table_placement"))
        .containsExactly("spread,auto,eu");
  }
}
