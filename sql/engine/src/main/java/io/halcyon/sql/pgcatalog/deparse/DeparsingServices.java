package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.settings.SettingValues;
import org.jspecify.annotations.Nullable;

/// Session services that format setting values and the objects of the session's {@linkplain
/// #lastCatalogView catalog view}. They serve SQL functions whose code cannot depend on this
/// package.
public interface DeparsingServices extends SessionServices {
  @Override
  default @Nullable RoutineText routineText(long oid) {
    RoutineText own = FunctionDeparser.of(oid, lastCatalogView());
    return own == null ? RangeConstructorDeparser.of(oid, lastCatalogView()) : own;
  }

  @Override
  default @Nullable String extensionObjectName(Extension extension, String name) {
    CatalogView seen = lastCatalogView();
    return seen == null
        ? null
        : InstalledExtensions.of(seen.snapshot()).name(extension, name, seen.searchPath());
  }

  @Override
  default String extensionSchema(Extension extension) {
    CatalogView seen = lastCatalogView();
    return seen == null
        ? SessionServices.super.extensionSchema(extension)
        : InstalledExtensions.of(seen.snapshot()).schemaOf(extension);
  }

  @Override
  default String shownSetting(String name, String value) {
    return SettingValues.formatForShow(name, value);
  }
}
