package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `pg_dumpall` creates the roles in the order of their names, and sets the labels of each at once.
class DumpedGrantsTest {
  private static final List<String> ROLES = List.of("Zoe; x", "ann", "boss", "team");
  private static final String LABELS =
      "select objoid::regrole, label from pg_shseclabel order by label";

  private final SessionRunner source = new SessionRunner();

  @Test
  void labelsRestoreWhatPostgresqlHasNoCatalogFor() {
    ROLES.forEach(role -> source.run("create role \"%s\"".formatted(role)));
    source.run(
        """
        grant team to boss with admin option;
        grant team, ann, pg_monitor to "Zoe; x" with admin option, inherit false, set false granted by boss;
        grant "Zoe; x" to ann with admin option, inherit false, set false;
        grant read on keys 'it''s/', '\\x00ff5c' to ann; grant all on keys '' to public, pg_monitor
        """);

    SessionRunner target = new SessionRunner();
    for (String role :
        source.run("select rolname from pg_authid where rolname !~ '^pg_' order by 1")) {
      if (ROLES.contains(role)) {
        target.run("create role \"%s\"".formatted(role));
      }
      source
          .run(
              """
              select format('security label for %%I on role %%I is %%L', provider, rolname, label)
              from pg_shseclabel join pg_authid on oid = objoid
              where classoid = 'pg_authid'::regclass and rolname = '%s'
              """
                  .formatted(role))
          .forEach(target::run);
    }

    assertThat(target.run(LABELS)).isEqualTo(source.run(LABELS)).hasSize(8);
    assertThat(
            target.run(
                "select pg_has_role('Zoe; x', 'team', 'member with admin option'), pg_has_role('Zoe; x', 'team', 'member')"))
        .containsExactly("t,f");
    String keys = "select * from halcyon_key_privileges order by 1, 2, 3";
    assertThat(target.run(keys)).isEqualTo(source.run(keys));
  }

  @Test
  void aLabelIsOneGrantOfTheUser() {
    source.run("create role ann; create role team; set role ann");
    String label = "security label for halcyon on role ann is '%s'";

    assertThat(source.sqlState(label.formatted("GRANT team TO ann"))).isEqualTo("42501");
    source.run("reset role");
    for (String other : List.of("", "DROP ROLE team", "GRANT team TO ann; DROP ROLE team")) {
      assertThat(source.sqlState(label.formatted(other))).as(other).isEqualTo("42601");
    }
  }
}
