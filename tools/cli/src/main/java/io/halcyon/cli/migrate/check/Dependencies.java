package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the source's objects need in order to be created, by their addresses, such as `1259/16385`.
///
/// @param inheriting the tables with a parent, other than partitions
record Dependencies(Map<String, List<String>> needs, Set<String> inheriting) {
  /// A relation also needs what its own statement creates: its query, defaults and checks. A
  /// constraint's index, and a composite type's relation, stand for them in `pg_depend`.
  private static final String EDGES =
      """
      select classid::oid || '/' || objid, refclassid::oid || '/' || refobjid
      from pg_depend where objid >= 16384 and refobjid >= 16384
      union
      select refclassid::oid || '/' || refobjid, classid::oid || '/' || objid from pg_depend
      where objid >= 16384 and refobjid >= 16384 and (deptype = 'i'
        or (deptype = 'a' and classid = 'pg_attrdef'::regclass)
        or (deptype = 'a' and classid = 'pg_constraint'::regclass
            and objid in (select oid from pg_constraint where contype = 'c')))
      """;

  private static final String INHERITING =
      """
      select c.tableoid || '/' || c.oid from pg_class c join pg_inherits i on i.inhrelid = c.oid
      where not c.relispartition
      """;

  static Dependencies read(Database source) {
    Map<String, List<String>> needs = new HashMap<>();
    for (Fields edge : source.query(EDGES)) {
      needs.computeIfAbsent(edge.text(0), _ -> new ArrayList<>()).add(edge.text(1));
    }
    Set<String> inheriting = new HashSet<>();
    source.query(INHERITING).forEach(table -> inheriting.add(table.text(0)));
    return new Dependencies(needs, inheriting);
  }

  /// Returns an address with all that it needs, directly or not; nothing for an empty address.
  Set<String> closure(String address) {
    Set<String> reached = new HashSet<>();
    Deque<String> pending = new ArrayDeque<>(address.isEmpty() ? List.of() : List.of(address));
    while (!pending.isEmpty()) {
      String next = pending.pop();
      if (reached.add(next)) {
        pending.addAll(needs.getOrDefault(next, List.of()));
      }
    }
    return reached;
  }
}
