package io.halcyon.sql.table.key;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.settings.FixedSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The context in which one index or partition key is computed. It is the same for all writers,
/// because an entry is found by computing its key again
/// (docs/internals/catalog-and-ddl.md#stored-expressions). Immutable.
public final class KeyContext {
  private final TableDescriptor table;
  private final SettingDependence dependence;
  private final FixedSettings settings;
  private final boolean sandboxed;
  // Null if the writer's time zone and float digits apply.
  private final @Nullable SessionContext fixed;

  /// @param recorded null if it predates recorded settings
  /// @param tableIsSandboxed whether any key, check or generated column of the table {@link
  ///   #needsSandbox}. Without recorded settings, only that fixes the time zone and the float
  ///   digits
  public KeyContext(
      TableDescriptor table,
      List<BoundExpression> expressions,
      @Nullable List<RecordedSetting> recorded,
      boolean tableIsSandboxed,
      CatalogSnapshot catalog) {
    this.table = table;
    this.dependence = SettingAnalyzer.of(expressions, catalog);
    this.settings = new FixedSettings(recorded);
    this.sandboxed = needsSandbox(expressions, catalog);
    this.fixed = recorded != null || tableIsSandboxed ? settings.context() : null;
  }

  /// Returns whether expressions call a user's function, or use a user's text search object.
  public static boolean needsSandbox(List<BoundExpression> expressions, CatalogSnapshot catalog) {
    return !catalog.routines().calledBy(expressions).isEmpty()
        || Lists.any(expressions, SearchObjects::mayNeedCatalog);
  }

  /// Returns the context in which a statement computes the keys.
  public EvaluationContext within(EvaluationContext statement) {
    SessionContext session = statement.session();
    if (sandboxed) {
      return statement.in(session.services().functions().sandboxFor(table, settings.recorded()));
    }
    if (!dependsOnSettings()) {
      return statement;
    }
    return statement.in(fixed == null ? session.with(SessionServices.NONE) : fixed);
  }

  public boolean dependsOnSettings() {
    return !dependence.isEmpty();
  }

  /// Returns whether a session's queries compute the same values as the keys have.
  public boolean agreesWith(SessionContext session) {
    return dependence.agree(settings, session);
  }
}
