package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.Publications;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.restore.RestoreScope;
import io.halcyon.sql.restore.TableRestore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What publications resolve to, and how they are stored. Their SQL is compared with PostgreSQL's
/// in `answers/publications.txt`.
class PublicationsTest {
  private final SessionRunner sql = new SessionRunner();

  private @Nullable PublishedTable resolve(String table, String... names) {
    CatalogSnapshot catalog =
        sql.storage.readSnapshot(CatalogStore::load).in(DatabaseDescriptor.FIRST_ID);
    Publications publications = catalog.publications();
    return publications.resolve(
        Stream.of(names).map(publications::require).toList(),
        (TableDescriptor)
            Objects.requireNonNull(catalog.relation(SchemaDescriptor.PUBLIC.id(), table)));
  }

  private PublishedTable published(String table, String... names) {
    return Objects.requireNonNull(resolve(table, names));
  }

  private static List<String> columns(PublishedTable table) {
    return table.columns().stream().map(ColumnDescriptor::name).toList();
  }

  @Test
  void rowFiltersAreJoinedForEachOperation() {
    sql.run(
        """
        create table t (a int, b int generated always as (a) stored);
        create table other (a int);
        create publication low for table t where (a < 1);
        create publication high for table t where (a > 9) with (publish = 'insert, update');
        create publication gone for table t with (publish = 'delete')
        """);

    PublishedTable all = published("t", "low", "high", "gone");

    assertThat(all.filters()).containsOnlyKeys(Operation.INSERT, Operation.UPDATE);
    assertThat(all.filters().get(Operation.INSERT)).contains("a < 1", " OR ", "a > 9");
    assertThat(columns(all)).containsExactly("a");
    assertThat(published("t", "gone").operations()).containsExactly(Operation.DELETE);
    assertThat(resolve("other", "low")).isNull();
  }

  @Test
  void columnListsMustAgree() {
    sql.run(
        """
        create table t (a int, b int);
        create publication one for table t (a);
        create publication two for table t (b, a);
        create publication whole for all tables
        """);

    assertThat(columns(published("t", "two", "whole"))).containsExactly("a", "b");
    assertThatThrownBy(() -> resolve("t", "one", "two"))
        .hasMessageContaining("different column lists");
  }

  @Test
  void theTopmostPublishedAncestorDecidesColumnsAndFilters() {
    sql.run(
        """
        create table root (a int, b int) partition by list (a);
        create table leaf partition of root default;
        create publication up for table root (a) where (a > 0) with (publish_via_partition_root);
        create publication own for table leaf where (b > 0);
        create publication down for table root
        """);

    PublishedTable both = published("leaf", "own", "up");

    assertThat(both.relation().name()).isEqualTo("root");
    assertThat(columns(both)).containsExactly("a");
    assertThat(both.filters().get(Operation.INSERT)).contains("a > 0").doesNotContain("b > 0");
    assertThat(both.operations()).doesNotContain(Operation.TRUNCATE);
    assertThat(published("root", "up").operations()).contains(Operation.TRUNCATE);
    assertThat(published("leaf", "down").relation().name()).isEqualTo("leaf");
    assertThat(resolve("root", "down")).isNull();
  }

  @Test
  void aPreparedStatementNoticesANewPublication() {
    sql.run("create table t (a int); prepare emptied as delete from t; execute emptied");

    sql.run("create publication whole for all tables");

    assertThat(sql.ask("execute emptied").lines().getFirst()).contains("55000");
    sql.run("create temp table own (a int); delete from own");
  }

  @Test
  void aRestoredDatabaseHasItsPublicationsAndARestoredTableOnlyItsIdentity() {
    sql.run(
        """
        create schema s;
        create table t (a int not null unique);
        alter table t replica identity using index t_a_key;
        create publication p for table t where (a > 1), tables in schema s
        """);
    SavedCatalog saved =
        SavedCatalog.read(
            sql.storage.committed().entrySet().stream()
                .filter(row -> SavedCatalog.contains(row.getKey()))
                .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
                .toList());

    restore(new TableRestore(saved, new RestoreScope(List.of(), "halcyon", "again")));
    restore(new TableRestore(saved, new RestoreScope(List.of("t"), "", "twin")));

    CatalogSnapshot whole = sql.storage.readSnapshot(CatalogStore::load);
    CatalogSnapshot again = whole.in(whole.requireDatabase("again").id());
    PublicationDescriptor publication = again.publications().require("p");
    assertThat(publication.hasSchema(Objects.requireNonNull(again.schema("s")).id())).isTrue();
    assertThat(again.publications().members(publication))
        .singleElement()
        .satisfies(table -> assertThat(table.identityColumns()).hasSize(1));
    SessionRunner restored = new SessionRunner(sql.storage);
    assertThat(restored.run("select tablename from pg_publication_tables")).containsExactly("t");
    assertThat(restored.run("select pg_get_replica_identity_index('twin')"))
        .containsExactly("twin_a_key");
  }

  private void restore(TableRestore restore) {
    Map<Integer, Integer> storageIds = restore.begin(sql.storage);
    sql.storage.update(transaction ->
        assertThat(restore.finish(transaction, restore.inspect(sql.storage, storageIds)))
            .hasSize(1));
  }

  @Test
  void anUnloggedTableIsInNoPublication() {
    sql.run(
        """
        create unlogged table cache (id serial unique); create unlogged table made as select 1 n;
        create table kept (i int); create table copied (like cache);
        create publication everything for all tables; create publication listed for table kept\
        """);
    String published = "select tablename from pg_publication_tables where pubname = 'everything'";
    assertThat(sql.run(published)).containsExactlyInAnyOrder("kept", "copied");
    assertThat(sql.run("select relname from pg_class where relpersistence = 'u'"))
        .containsExactlyInAnyOrder("cache", "cache_id_key", "cache_id_seq", "made");
    assertThat(resolve("cache", "everything")).isNull();
    assertThat(sql.run("update made set n = 2 returning n")).containsExactly("2");
    assertThatThrownBy(() -> sql.run("alter publication listed add table cache"))
        .hasMessageContaining("cannot add relation");
    assertThatThrownBy(() -> sql.run("alter table kept set unlogged"))
        .hasMessageContaining("part of a publication");

    sql.run("alter table cache set logged; alter table copied set unlogged");
    assertThat(sql.run(published)).containsExactlyInAnyOrder("kept", "cache");
  }
}
