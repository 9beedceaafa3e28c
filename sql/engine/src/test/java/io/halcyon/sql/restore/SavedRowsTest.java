package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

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
