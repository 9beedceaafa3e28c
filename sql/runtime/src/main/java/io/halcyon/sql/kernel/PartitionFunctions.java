package io.halcyon.sql.kernel;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that describe partitioned tables and indexes.
final class PartitionFunctions {
  private PartitionFunctions() {}

  static void define(KernelTable table) {
    table.oneIn(
        "pg_get_partkeydef",
        (Long oid, SessionContext session) ->
            session.services().definitions().partitionKey(oid, session));
    table.oneIn(
        "pg_get_partition_constraintdef",
        (Long oid, SessionContext session) ->
            session.services().definitions().partitionConstraint(oid, session));
    table.any(
        "pg_partition_root",
        (a, session) -> {
          List<Long> chain = ancestors(Member.find(a[0], session));
          return chain.isEmpty() ? null : chain.getLast();
        });
    table.rows("pg_partition_ancestors", (a, session) -> ancestors(Member.find(a[0], session)));
    table.rows("pg_partition_tree", (a, session) -> tree(Member.find(a[0], session)));
  }

  /// A table, or one of its indexes, in a partition hierarchy.
  private record Member(CatalogSnapshot catalog, TableDescriptor table, int id) {
    static @Nullable Member find(@Nullable Object oid, SessionContext session) {
      CatalogView view = session.services().lastCatalogView();
      if (view == null || !(oid instanceof Long number)) {
        return null;
      }
      CatalogSnapshot catalog = view.snapshot();
      int id = number.intValue();
      return Stream.concat(Stream.ofNullable(catalog.find(id)), catalog.withPart(id).stream())
          .filter(TableDescriptor.class::isInstance)
          .map(TableDescriptor.class::cast)
          .filter(
              table -> table.id() == id || Lists.any(table.indexes(), index -> index.id() == id))
          .map(table -> new Member(catalog, table, id))
          .filter(member -> member.table.partitioned() || member.parent() != null)
          .findFirst()
          .orElse(null);
    }

    @Nullable Member parent() {
      int parent = id == table.id() ? table.parent() : table.inheritedFrom(id);
      return parent == 0 ? null : new Member(catalog, catalog.table(table.parent()), parent);
    }

    Stream<Member> children() {
      return catalog.partitions().children(table).stream()
          .map(child ->
              new Member(
                  catalog,
                  child,
                  id == table.id()
                      ? child.id()
                      : catalog.partitions().counterpart(child, table.id(), id)))
          .filter(child -> child.id != 0);
    }
  }

  private static List<Long> ancestors(@Nullable Member first) {
    List<Long> chain = new ArrayList<>();
    for (Member member = first; member != null; member = member.parent()) {
      chain.add((long) member.id());
    }
    return chain;
  }

  private static List<@Nullable Object[]> tree(@Nullable Member root) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    List<Member> members = root == null ? List.of() : List.of(root);
    for (int level = 0; !members.isEmpty(); level++) {
      for (Member member : members) {
        Member parent = member.parent();
        rows.add(
            new @Nullable Object[] {
              (long) member.id(),
              parent == null ? null : Long.valueOf(parent.id()),
              !member.table().partitioned(),
              level
            });
      }
      members = members.stream().flatMap(Member::children).toList();
    }
    return rows;
  }
}
