package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.bind.UpdatableViews;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Describes the DML that a relation supports.
///
/// @param columns the positions of the assignable columns; null if the relation supports no DML
public record Updatability(@Nullable BitSet columns) {
  // The bits of `pg_relation_is_updatable`.
  private static final int UPDATE = 4;
  private static final int INSERT = 8;
  private static final int DELETE = 16;

  /// Returns the updatability of the object with an OID, which need not be a relation.
  public static Updatability of(long oid, CatalogSnapshot catalog, SessionContext session) {
    return new Updatability(
        catalog.find((int) oid) instanceof Relation found
            ? UpdatableViews.columns(
                catalog.described(found), SystemTables.viewForStoredSql(catalog), session)
            : null);
  }

  /// Returns whether rows can be inserted and updated.
  public boolean hasAssignableColumns() {
    return columns != null && !columns.isEmpty();
  }

  /// Returns whether a view's column is assignable.
  public boolean isAssignable(int place) {
    return columns != null && place >= 0 && columns.get(place);
  }

  /// Returns the supported commands as the bit mask of `pg_relation_is_updatable`.
  public int commands() {
    return (hasAssignableColumns() ? UPDATE | INSERT : 0) | (columns == null ? 0 : DELETE);
  }

  /// Returns the {@link #commands} for which a view has `INSTEAD OF` triggers.
  public static int triggered(long oid, CatalogSnapshot catalog) {
    return catalog.find((int) oid) instanceof ViewDescriptor view
        ? (view.insteadOf(TriggerDescriptor.Event.UPDATE).isEmpty() ? 0 : UPDATE)
            | (view.insteadOf(TriggerDescriptor.Event.INSERT).isEmpty() ? 0 : INSERT)
            | (view.insteadOf(TriggerDescriptor.Event.DELETE).isEmpty() ? 0 : DELETE)
        : 0;
  }

  /// Returns whether a {@link #commands} mask makes a column count as updatable.
  public static boolean updatesAndDeletes(int commands) {
    return (commands & UPDATE) != 0 && (commands & DELETE) != 0;
  }
}
