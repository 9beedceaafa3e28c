package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A part of a backup can be restored although its whole catalog would not fit in memory.
class SavedRowsTest {
  private static final int BYTES_MAX = 50_000;

  private final EngineRunner source = new EngineRunner();

  private MemoryBackup backup() {
    source.run("create user ann");
    source.run("create database small owner ann");
    source.run("create database large owner ann");
    source
        .in("small")
        .as("ann")
        .block("create table t (id serial primary key)", "insert into t default values");
    source
        .in("large")
        .as("ann")
        .run("create table t (a text default '%s')".formatted("x".repeat(BYTES_MAX)));
    return new MemoryBackup(source.storage, BYTES_MAX);
  }

  @Test
  void aDatabaseAndATableNeedOnlyTheirOwnRows() {
    MemoryBackup backup = backup();

    backup.restore(new RestoreScope(List.of(), "small", "again"), source.storage);
    backup.restore(new RestoreScope(List.of("small.public.t"), "", "u"), source.storage);

    assertThat(new EngineRunner(source.storage).in("again").as("ann").run("table t"))
        .containsExactly("1");
    assertThat(new EngineRunner(source.storage).in("small").as("ann").run("table u"))
        .containsExactly("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"halcyon", "shop"})
  void theCatalogOfOneDatabaseKeepsItsOwnersAndPrivileges(String database) {
    source.run("create user ann");
    source.run("create user bob");
    source.run("create database shop");
    var original = new EngineRunner(source.storage).in(database);
    original.run("create schema s");
    original.run("create table s.t (a int, b int)");
    original.run("alter table s.t owner to ann");
    original.run("grant select (a) on s.t to bob");
    original.run("grant create on schema public to bob");
    original.run("alter default privileges grant insert on tables to bob");
    original.run("alter default privileges in schema s grant delete on tables to bob");

    MemoryBackup.ofDatabase(source.storage, database)
        .restore(new RestoreScope(List.of(), database, "copy"), source.storage);

    var copy = new EngineRunner(source.storage).in("copy");
    copy.run("create table s.later ()");
    assertThat(
            copy.run(
                """
                select pg_get_userbyid(relowner), has_column_privilege('bob', oid, 'a', 'select'),
                  has_column_privilege('bob', oid, 'b', 'select'), has_schema_privilege('bob', 'public', 'create'),
                  has_table_privilege('bob', 's.later', 'insert'), has_table_privilege('bob', 's.later', 'delete')
                from pg_class where relname = 't'
                """))
        .containsExactly("ann,t,f,t,t,t");
  }

  @Test
  void moreThanFitsIsRefused() {
    MemoryBackup backup = backup();

    for (String database : List.of("", "large")) {
      assertThatThrownBy(() ->
              backup.restore(new RestoreScope(List.of(), database, ""), new InMemoryStorage()))
          .hasMessageContaining("the definitions to restore exceed 50000 bytes");
    }
  }
}
