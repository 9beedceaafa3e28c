package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.SessionRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tests that a catalog snapshot that reuses an earlier snapshot's derived data behaves like one
/// built from scratch.
class DerivedCatalogTest {
  private static final List<String> NAMES =
      List.of("a", "b", "c", "d", "a_pkey", "b_pkey", "i", "v");

  /// Many of these statements fail. The rest produce objects that share ids and objects that share
  /// names.
  private static final List<String> CHANGES =
      List.of(
          "create table # (id int primary key, m mood, p int references #)",
          "create table # (id serial primary key, p int references #, m mood)",
          "create table # (id int primary key, m mood, p int)",
          "alter table # add foreign key (p) references #",
          "alter table # rename to #",
          "drop table # cascade",
          "create index i on # (p)",
          "create view v as table #",
          "create sequence #",
          "alter type mood add value '#'",
          "create or replace function #() returns int return 1");

  @SeededTest(runs = 5)
  void theyAnswerAlike(RandomGenerator random) {
    SessionRunner session = new SessionRunner();
    session.run("create type mood as enum ()");
    List<Descriptor> seen = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      String change = CHANGES.get(random.nextInt(CHANGES.size()));
      var _ =
          session.ask(
              Pattern.compile("#").matcher(change).replaceAll(_ -> NAMES.get(random.nextInt(4))));
      seen.addAll(session.storage.readSnapshot(CatalogStore::load).all());
    }
    List<Descriptor> objects = seen.stream().distinct().toList();
    CatalogSnapshot derived =
        session.storage.readSnapshot(CatalogStore::load).in(DatabaseDescriptor.FIRST_ID);
    for (int i = 0; i < 200; i++) {
      Descriptor any = objects.get(random.nextInt(objects.size()));
      derived =
          any instanceof Relation && random.nextBoolean()
              ? derived.with(List.of(), List.of(any.id()))
              : derived.with(List.of(any), List.of());
      assertThat(answers(derived, objects))
          .isEqualTo(answers(new CatalogSnapshot(1, derived.all()), objects));
    }
  }

  private static List<@Nullable Object> answers(CatalogSnapshot catalog, List<Descriptor> objects) {
    List<@Nullable Object> answers = new ArrayList<>(List.of(catalog.routines().all()));
    int schema = SchemaDescriptor.PUBLIC.id();
    for (String name : NAMES) {
      answers.addAll(
          Arrays.asList(
              catalog.relation(schema, name),
              catalog.tableOfIndex(schema, name),
              catalog.relationsNamed(schema, name),
              catalog.isNameTaken(schema, name)));
    }
    objects.forEach(object -> answers.add(catalog.referring(object.id())));
    for (Descriptor object : catalog.all()) {
      if (object instanceof TableDescriptor table) {
        table.columns().forEach(column -> answers.add(column.sqlType().details()));
      }
    }
    return answers;
  }
}
