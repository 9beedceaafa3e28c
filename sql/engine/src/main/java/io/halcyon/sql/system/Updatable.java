package io.halcyon.sql.system;

import io.halcyon.sql.bind.UpdatableViews;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// What can be done to the rows of a relation.
///
/// @param columns the places of those that can be given values; null if nothing can be done
public record Updatable(@Nullable BitSet columns) {
  // Of `pg_relation_is_updatable`.
  private static final int UPDATE = 4;
  private static final int INSERT = 8;
  private static final int DELETE = 16;

  /// Finds it out of whatever has an OID.
  public static Updatable of(long oid, CatalogSnapshot catalog, SessionContext session) {
    return new Updatable(
        catalog.find((int) oid) instanceof Relation found
            ? UpdatableViews.columns(
                catalog.described(found), SystemTables.ofTexts(catalog), session)
            : null);
  }

  /// Returns whether rows can be inserted and updated.
  boolean takesValues() {
    return columns != null && !columns.isEmpty();
  }

  /// Returns whether a view's column can be given values.
  public boolean takes(int place) {
    return columns != null && place >= 0 && columns.get(place);
  }

  /// Returns it as `pg_relation_is_updatable` does.
  public int commands() {
    return (takesValues() ? UPDATE | INSERT : 0) | (columns == null ? 0 : DELETE);
  }

  /// Returns the {@link #commands} for which a view has `INSTEAD OF` triggers.
  public static int triggered(long oid, CatalogSnapshot catalog) {
    return catalog.find((int) oid) instanceof ViewDescriptor view
        ? (view.insteadOf(TriggerDescriptor.Event.UPDATE).isEmpty() ? 0 : UPDATE)
            | (view.insteadOf(TriggerDescriptor.Event.INSERT).isEmpty() ? 0 : INSERT)
            | (view.insteadOf(TriggerDescriptor.Event.DELETE).isEmpty() ? 0 : DELETE)
        : 0;
  }

  /// Returns whether some {@link #commands} make a column count as updatable.
  public static boolean updatesAndDeletes(int commands) {
    return (commands & UPDATE) != 0 && (commands & DELETE) != 0;
  }
}
