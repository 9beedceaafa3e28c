package io.halcyon.sql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EngineRunner;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A table that has been packed is the same table when it is used again.
class PackedTablesTest {
  private final EngineRunner sql = new EngineRunner();

  private static List<TableDescriptor> tables(CatalogSnapshot catalog) {
    return CatalogSnapshot.only(TableDescriptor.class, List.copyOf(catalog.all()));
  }

  private void createTables() {
    sql.block(
        "create table early (id serial primary key, note text collate \"en-US-x-icu\" unique)",
        "create type mood as enum ('sad', 'glad')",
        "create domain small as int check (value < 10) default 3",
        "create table late (a int, m mood[], d small default 4 check (d > 0))",
        "create type pair as (l late, m mood)",
        "alter table early add p pair, add m mood default 'glad'",
        "create index on late ((m[1])) where a > 0",
        "create table parts (k int, e int references early) partition by range (k)",
        "create table part1 partition of parts for values from (minvalue) to (10)",
        "create policy own on late using (a > 0)",
        "comment on constraint early_pkey on early is 'ü€'",
        "create materialized view counted as select count(*) from early");
  }

  @Test
  void tablesOfAnyOriginSurvivePacking() {
    createTables();
    List<TableDescriptor> expected = tables(sql.storage.readSnapshot(CatalogStore::load));
    CatalogSnapshot loaded = sql.storage.readSnapshot(CatalogStore::load);
    // These have no stored form to reuse.
    CatalogSnapshot written =
        new CatalogSnapshot(1, List.copyOf(sql.storage.readSnapshot(CatalogStore::load).all()));
    List<WeakReference<TableDescriptor>> decoded =
        Lists.map(
            List.of(tables(loaded).getFirst(), tables(written).getFirst()), WeakReference::new);

    DecodedTables.shrinkTo(0);
    System.gc();

    assertThat(decoded).allMatch(each -> each.refersTo(null));
    assertThat(tables(loaded)).hasSize(5).isEqualTo(expected);
    assertThat(tables(written)).isEqualTo(expected);
  }

  @Test
  void statementsWorkOnPackedTables() {
    createTables();
    for (String statement :
        List.of(
            "insert into early (note, p) values ('a', ((1, '{sad}', 2), 'sad'))",
            "alter type mood rename value 'glad' to 'happy'",
            "insert into parts values (1, 1)")) {
      DecodedTables.shrinkTo(0);
      System.gc();
      sql.run(statement);
    }

    assertThat(sql.run("select m, (p).l.d from early join parts on e = id"))
        .containsExactly("happy,2");
  }

  @Test
  void aTableInUseKeepsItsIdentity() {
    createTables();
    CatalogSnapshot catalog = sql.engine.catalog();
    TableDescriptor held = tables(catalog).getFirst();

    DecodedTables.shrinkTo(0);

    assertThat(catalog.find(held.id())).isSameAs(held);
  }

  @Test
  void theEstimateCoversThePackedSize() {
    createTables();
    sql.run(
        IntStream.range(0, 500)
            .mapToObj(i -> "c%x varchar(%d)".formatted(i * 0x9E3779B9, 1 + i * 7919))
            .collect(Collectors.joining(", ", "create table wide (", ")")));
    CatalogSnapshot catalog = sql.engine.catalog();

    assertThat(tables(catalog))
        .allSatisfy(table ->
            assertThat((long) PackedTable.pack(DescriptorCodec.format(table)).length)
                .isLessThan(catalog.bytesOf(table.id())));
  }
}
