package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EarlierForms;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Objects that were stored without references get them, and protect what they use meanwhile.
class ReferenceMigrationTest {

  private final EngineRunner old = new EngineRunner();
  private final InMemoryStorage storage = old.storage;

  @BeforeEach
  void createObjectsBeforeTheUpgrade() {
    old.block(
        "create function half(n int) returns int immutable language sql as 'select n / 2'",
        "create function half(n text) returns text immutable language sql as 'select n'",
        "create table t (id serial primary key, n int, spare int)",
        "create index on t (half(n))",
        "create view v as select n from t");
    EarlierForms.withoutReferences(storage);
  }

  private static CatalogSnapshot stored(InMemoryStorage storage) {
    return storage.readSnapshot(CatalogStore::load);
  }

  private static List<String> withoutReferences(InMemoryStorage storage) {
    CatalogSnapshot catalog = stored(storage);
    return catalog.references().unbound().stream()
        .map(id -> Objects.requireNonNull(catalog.find(id)).name())
        .toList();
  }

  private static void requireExactDrops(EngineRunner router) {
    assertThatThrownBy(() -> router.run("drop function half(int)"))
        .hasMessage("cannot drop function half(integer) because other objects depend on it");
    assertThatThrownBy(() -> router.run("alter table t drop n"))
        .hasMessage("cannot drop column n of table t because other objects depend on it");
    router.run("drop function half(text)");
    router.run("alter table t drop spare");
  }

  @Test
  void dropsAreExactWithoutStoredReferences() {
    assertThat(withoutReferences(storage)).containsExactly("t", "v");
    requireExactDrops(new EngineRunner(storage));
  }

  @Test
  void theFirstDdlAfterTheUpgradeStoresTheReferencesOnce() {
    EngineRunner router = new EngineRunner(storage);
    Descriptor table = (Descriptor) relation("t");

    router.run("create schema first");

    assertThat(withoutReferences(storage)).isEmpty();
    assertThat(router.engine.catalog().references().unstored()).isEmpty();
    assertThat(relation("t")).isEqualTo(table);
    requireExactDrops(new EngineRunner(storage));
  }

  @Test
  void dmlBindsAndStoresNoReferences() {
    EngineRunner router = new EngineRunner(storage);

    router.run("insert into t (n) values (1)");
    router.run("table v");

    assertThat(router.engine.catalog().references().unbound()).hasSize(2);
  }

  @Test
  void aWriterCommitsAcrossTheMigrationOfItsTable() {
    EngineRunner other = new EngineRunner(storage);

    new EngineRunner(storage)
        .block(() -> other.run("create schema first"), "insert into t (n) values (1)", "meanwhile");

    assertThat(withoutReferences(storage)).isEmpty();
    assertThat(other.run("table v")).containsExactly("1");
  }

  @Test
  void aViewThatDoesNotBindIsKeptAndBlocksNoOtherDdl() {
    Relation broken = relation("v").saying("SELECT gone(1), n FROM t");
    storage.store(CatalogStore.objectKey(broken.id()), DescriptorCodec.format((Descriptor) broken));
    EngineRunner router = new EngineRunner(storage);

    router.run("create schema first");

    assertThat(withoutReferences(storage)).isEmpty();
    assertThat(relation("v")).isEqualTo(broken);
    assertThatThrownBy(() -> router.run("drop table t"))
        .hasMessage("cannot drop table t because other objects depend on it");
    assertThatThrownBy(() -> router.run("alter table t drop n cascade"))
        .hasMessage("cannot tell which columns view v reads");
    router.run("create or replace view v as select n from t");
    requireExactDrops(router);
  }

  @Test
  void aRestoreOfAnOldBackupStoresReferencesWithTheNewIds() {
    EngineRunner target = new EngineRunner();
    target.run("create table takes_ids (id serial primary key)");

    var _ =
        new MemoryBackup(storage)
            .restore(new RestoreScope(List.of(), "halcyon", "again"), target.storage);

    assertThat(withoutReferences(target.storage)).isEmpty();
    requireExactDrops(new EngineRunner(target.storage).in("again"));
  }

  private Relation relation(String name) {
    return Objects.requireNonNull(stored(storage).relation(SchemaDescriptor.PUBLIC.id(), name));
  }
}
