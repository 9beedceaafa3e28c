package io.halcyon.integration.everything;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.runtime.Lists;
import io.halcyon.rpc.FreePorts;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks in memory that the samples leave nothing out, and that {@link Contents} sees them all.
class SampleDatabaseTest {
  private final SessionRunner session = new SessionRunner();
  private final Sql sql = session::run;
  private final List<ObjectSample> objects =
      ObjectSamples.all("host=127.0.0.1 port=" + FreePorts.take());

  @Test
  void everyKindOfDescriptorHasASample() {
    List<Integer> builtIn = Lists.map(descriptors(), Descriptor::id);

    objects.forEach(each -> sql.runAll(each.definition()));

    assertThat(
            descriptors().stream()
                .filter(each -> !builtIn.contains(each.id()))
                .<Class<?>>map(Descriptor::getClass)
                .distinct())
        .containsExactlyInAnyOrderElementsOf(kinds(Descriptor.class).distinct().toList());
  }

  private List<Descriptor> descriptors() {
    return List.copyOf(new CatalogCache(session.storage).current().all());
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(SampleDatabaseTest::kinds)
        : Stream.of(type);
  }

  @Test
  void aTypeWithoutASampleIsNoticed() {
    var added = Types.enumOf(1, "added", 2, new TypeDetails.Labels(List.of()));

    assertThatThrownBy(() -> TypeSamples.of(List.of(added))).hasMessageContaining("has no sample");
  }

  @Test
  void everySampleShowsInTheComparedCatalog() {
    Contents before = Contents.ofCatalog(sql, Aspect.values());
    for (ObjectSample sample : objects) {
      sql.runAll(sample.definition());
      Contents after = Contents.ofCatalog(sql, Aspect.values());
      assertThat(after.equals(before)).as("no aspect shows %s", sample.definition()).isFalse();
      before = after;
    }
  }

  @Test
  void aTypeIsRefusedWhereItHasNoTable() {
    objects.forEach(each -> sql.runAll(each.definition()));
    List<String> accepted = new ArrayList<>();
    for (TypeUse use : TypeUse.values()) {
      for (TypeSample type : Lists.filter(TypeSamples.all(), each -> !use.accepts(each))) {
        String definition = String.join(";", use.table(List.of(type)).definition());
        String state = session.sqlState("BEGIN;" + definition);
        sql.run("ROLLBACK");
        if (!List.of("0A000", "42704", "42804", "42P16").contains(String.valueOf(state))) {
          accepted.add("%s as %s: %s".formatted(type.name(), use, state));
        }
      }
    }
    assertThat(accepted).isEmpty();
  }
}
