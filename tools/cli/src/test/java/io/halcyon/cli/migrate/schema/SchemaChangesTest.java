package io.halcyon.cli.migrate.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.schema.SchemaChanges.Snapshot;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SchemaChangesTest {
  private static final Definition TABLE = new Definition("relation", "s.t", "", "kind r");
  private static final Definition ROLE = new Definition("role", "ann", "", "LOGIN");

  private static Definition part(String kind, String text) {
    return new Definition(kind, "s.t p", TABLE.name(), text);
  }

  private static Definition password(String text) {
    return new Definition(Definition.PASSWORD, "ann", ROLE.name(), text);
  }

  private static Snapshot side(List<Definition> before, Definition... now) {
    return new Snapshot(
        Catalog.of(List.of(now), List.of("public")), Catalog.of(before, List.of()).digests());
  }

  private static Set<String> compare(Snapshot source, Snapshot target, String... excluded) {
    return new SchemaChanges(source, target, Set.of(excluded))
        .differences(Side.SOURCE, Set.of("ann"), (_, _) -> false)
        .keySet();
  }

  @Test
  void aBaselineExcusesADifferenceUntilEitherSideChanges() {
    Definition a = part("constraint", "a");
    Definition b = part("constraint", "b");
    Definition c = part("constraint", "c");

    assertThat(compare(side(List.of(a), a), side(List.of(b), b))).isEmpty();
    assertThat(compare(side(List.of(a), c), side(List.of(b), b))).containsExactly(a.name());
    assertThat(compare(side(List.of(a), a), side(List.of(b), c))).containsExactly(a.name());
    assertThat(compare(side(List.of(a), c), side(List.of(b), c))).isEmpty();
  }

  @Test
  void aMissingObjectStandsForItsPartsUnlessItIsExcluded() {
    Snapshot source = side(List.of(), TABLE, part("column", "integer"));

    assertThat(compare(source, side(List.of()))).containsExactly("relation s.t");
    assertThat(compare(source, side(List.of()), "s.t")).isEmpty();
  }

  @Test
  void halcyonMayHaveOtherRolesAndPlainIndexesButNoDroppedRole() {
    Snapshot empty = side(List.of());

    assertThat(compare(empty, side(List.of(), ROLE, part("index", "CREATE INDEX")))).isEmpty();
    assertThat(compare(empty, side(List.of(), part("index", "CREATE UNIQUE INDEX")))).hasSize(1);
    assertThat(compare(side(List.of(ROLE)), side(List.of(ROLE), ROLE))).containsExactly("role ann");
  }

  @Test
  void aPasswordThatCannotBeCopiedMustChangeOnBothSides() {
    List<Definition> old = List.of(password("SCRAM old"));
    Snapshot unchanged = side(old, password("SCRAM old"));

    assertThat(compare(side(old, password("SCRAM new")), unchanged)).isEmpty();
    assertThat(compare(side(old, password("")), unchanged)).hasSize(1);
    assertThat(compare(side(old, password("md5")), unchanged)).hasSize(1);
    assertThat(compare(side(old, password("md5")), side(old, password("SCRAM new")))).isEmpty();
  }

  @Test
  void searchPathsAreComparedByTheirNames() {
    assertThat(compare(searchPath("App, b"), searchPath("app, \"b\""))).isEmpty();
    assertThat(compare(searchPath("App, b"), searchPath("\"App\", b"))).hasSize(1);
  }

  private static Snapshot searchPath(String text) {
    return side(List.of(), new Definition(Definition.SETTING, "search_path", "", text));
  }

  @Test
  void aChangedDefaultOfTheServerMustBecomeASetting() {
    List<Definition> old = List.of(new Definition("server default", "timezone", "", "UTC"));
    Snapshot source = side(old, new Definition("server default", "timezone", "", "CET"));

    assertThat(compare(source, side(List.of()))).containsExactly("server default timezone");
    assertThat(compare(source, side(List.of(), new Definition("setting", "timezone", "", "CET"))))
        .isEmpty();
  }

  @Test
  void privilegesWithTheSameEffectAreEqual() {
    assertThat(Privileges.of(TABLE, "r", "a b", "\"a b\"=arwdDxtm/\"a b\" c=w/x c=r*/y"))
        .containsExactly(new Definition("grant to c on", TABLE.name(), TABLE.name(), "r*w"));
    assertThat(Privileges.of(TABLE, "f", "o", "default"))
        .isEqualTo(Privileges.of(TABLE, "f", "o", "=X/o o=X/o"));
    assertThat(Privileges.of(TABLE, "r", "o", "")).hasSize(1);
  }
}
