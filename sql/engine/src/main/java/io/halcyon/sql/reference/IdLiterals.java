package io.halcyon.sql.reference;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.text.StableText;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The stored forms of string literals, which depend neither on names nor on the author's settings.
///
/// @param bound has bound the text
/// @param isExpression whether the text is one expression, which is bound without a session
record IdLiterals(CatalogSnapshot catalog, ReferenceCollector bound, boolean isExpression) {
  private static final Position GENERATED = ExplicitForms.GENERATED;

  /// Returns what replaces a literal, or a cast of one to `regclass`; null if it stays a string.
  @Nullable Expression of(Expression expression) {
    return switch (expression) {
      case Expression.StringLiteral(Position at, String value) -> literal(at, value);
      case Expression.TypedLiteral literal -> literal(literal.valueAt(), literal.value());
      case Expression.Cast(_, Expression.StringLiteral(Position at, String value), TypeName type)
          when type.name().last().equals("regclass")
              && literal(at, value) instanceof Expression.Cast relation ->
          relation;
      default -> null;
    };
  }

  /// Returns the text of a literal that stays a string.
  String canonical(Position at, String written) {
    List<String> times =
        bound.meaningsOf(at, written).stream()
            .filter(each -> !at.stored() && isTime(each.type()))
            .map(each ->
                TextFormats.write(
                    each.type(), Objects.requireNonNull(each.value()), SessionContext.FOR_TEXTS))
            .distinct()
            .toList();
    return times.size() == 1 ? times.getFirst() : written;
  }

  private static boolean isTime(SqlType type) {
    SqlType one = type.isArray() ? Types.elementOf(type) : type;
    return one.category() == 'D' || one.category() == 'T' || one.isRanges() || one.isComposite();
  }

  private @Nullable Expression literal(Position at, String written) {
    List<BoundExpression.Constant> meanings = bound.meaningsOf(at, written);
    if (meanings.size() != 1) {
      return meanings.isEmpty() && at.stored() ? ofEarlierRelease(at, written) : null;
    }
    SqlType type = meanings.getFirst().type();
    Object value = Objects.requireNonNull(meanings.getFirst().value());
    if (type.name().equals("regrole") && Types.namesObjects(type) && !at.stored()) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "constant of the type regrole cannot be used here")
          .withHint("To look the name up at each use, write 'name'::text::regrole.");
    }
    if (type.isAlterable() && Types.containsObjectNames(type) && !at.stored()) {
      throw SqlError.unsupported(
              "storing a literal of %s, which has names of objects".formatted(type.displayName()))
          .withHint("Write it with ROW(...).");
    }
    if (type.isAlterable() && catalog.definerOf(type.oid()) != null) {
      return typed(IdName.Kind.VALUE, type.oid(), StableText.write(type, value));
    }
    if (value instanceof SqlArray array
        && Types.namesObjects(Types.elementOf(type))
        && !at.stored()) {
      if (Types.elementOf(type).name().equals("regrole")
          && Arrays.stream(array.elements()).anyMatch(Objects::nonNull)) {
        throw SqlError.unsupported("storing a literal of regrole[]")
            .withHint("To look the names up at each use, write '{name}'::text::regrole[].");
      }
      return objects(type, array);
    }
    return Types.namesObjects(type) && value instanceof Long oid
        ? object(type, oid.intValue())
        : null;
  }

  /// Returns an array's constructor; null if none of its elements has a stored form.
  private @Nullable Expression objects(SqlType type, SqlArray array) {
    SqlType element = Types.elementOf(type);
    List<Expression> items = new ArrayList<>();
    boolean hasIds = false;
    for (Object each : array.elements()) {
      Expression byId = each instanceof Long oid ? object(element, oid.intValue()) : null;
      hasIds |= byId != null;
      items.add(
          cast(
              byId != null
                  ? byId
                  : each instanceof Long oid
                      ? new Expression.IntegerLiteral(GENERATED, oid.intValue())
                      : new Expression.Null(GENERATED),
              element));
    }
    if (!hasIds) {
      return null;
    }
    if (array.lengths().length > 1 || array.lowerBounds()[0] != 1) {
      throw SqlError.unsupported(
          "storing a literal of %s with bounds or several dimensions"
              .formatted(type.displayName()));
    }
    return new Expression.ArrayConstructor(GENERATED, items);
  }

  private Expression cast(Expression value, SqlType type) {
    return value instanceof Expression.Cast
        ? value
        : new Expression.Cast(GENERATED, value, new IdNames(catalog).typeName(type, GENERATED));
  }

  private @Nullable Expression object(SqlType type, int id) {
    if (type.equals(Types.REGCLASS)) {
      Descriptor found = catalog.find(id);
      if ((id < CatalogSnapshot.FIRST_USER_ID && found == null)
          ? isExpression
          : found instanceof Relation && (isExpression || !SchemaDescriptor.isTemporary(found))) {
        return cast(new Expression.IntegerLiteral(GENERATED, id), type);
      }
    }
    IdName name =
        new IdName(type.name().equals("regtype") ? IdName.Kind.TYPE : IdName.Kind.OBJECT, id);
    return id >= CatalogSnapshot.FIRST_USER_ID
            && ObjectLiterals.text(name, type.name(), catalog) != null
        ? typed(name.kind(), id, type.name())
        : null;
  }

  /// The binder leaves such a literal unread, and reports the object that it names.
  private @Nullable Expression ofEarlierRelease(Position at, String written) {
    for (Reference each : bound.referencesAt(at)) {
      if (each.kind() == Reference.Kind.INDEX) {
        return typed(IdName.Kind.OBJECT, each.part(), "regclass");
      }
      if (each.kind() == Reference.Kind.TYPE) {
        return typed(IdName.Kind.TYPE, each.part(), "regtype");
      }
      if (each.kind() == Reference.Kind.FUNCTION) {
        return typed(
            IdName.Kind.OBJECT, each.id(), written.endsWith(")") ? "regprocedure" : "regproc");
      }
    }
    return null;
  }

  private static Expression typed(IdName.Kind kind, int id, String text) {
    QualifiedName name = new QualifiedName(GENERATED, List.of(new IdName(kind, id).name()));
    return new Expression.TypedLiteral(
        GENERATED,
        new TypeName(GENERATED, false, name, false, List.of(), null, List.of()),
        GENERATED,
        text);
  }
}
