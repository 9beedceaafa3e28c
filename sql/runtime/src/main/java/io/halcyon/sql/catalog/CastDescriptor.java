package io.halcyon.sql.catalog;

import io.halcyon.sql.function.Cast;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A user-defined cast. It has no owner: the owners of its types may change it.
///
/// @param function 0 for a conversion through text
public record CastDescriptor(
    int id,
    int database,
    int source,
    int target,
    int function,
    Cast.Context context,
    @Nullable String comment)
    implements CustomObject {

  /// Returns a name that is unique in the database.
  @Override
  public String name() {
    return "cast from type %d to %d".formatted(source, target);
  }

  @Override
  public List<Integer> needs() {
    return List.of(function);
  }

  @Override
  public List<Integer> types() {
    return List.of(source, target);
  }

  @Override
  public String described(CatalogSnapshot catalog) {
    return "cast from %s to %s"
        .formatted(
            CustomObjects.typeName(source, catalog), CustomObjects.typeName(target, catalog));
  }

  @Override
  public int namespace() {
    return database;
  }

  @Override
  public CastDescriptor commented(@Nullable String text) {
    return new CastDescriptor(id, database, source, target, function, context, text);
  }

  @Override
  public CastDescriptor named(int newSchema, String newName) {
    return this;
  }

  @Override
  public CastDescriptor renumbered(IntUnaryOperator ids) {
    return new CastDescriptor(
        ids.applyAsInt(id),
        ids.applyAsInt(database),
        ids.applyAsInt(source),
        ids.applyAsInt(target),
        ids.applyAsInt(function),
        context,
        comment);
  }
}
