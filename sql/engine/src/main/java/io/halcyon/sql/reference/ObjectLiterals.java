package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The text of a literal of `regtype`, `regproc` or a similar type that names a user's object. It
/// has the schemas, so no search path matters. Stateless.
final class ObjectLiterals {
  private static final String IDENTIFIER = "(?:(?:\"[^\"]*+\")++|[\\w$]++)";
  private static final Pattern QUALIFIED_NAME = Pattern.compile(IDENTIFIER + "\\." + IDENTIFIER);

  private ObjectLiterals() {}

  /// Returns the literal for an object; null if it has been dropped, or is of another kind.
  ///
  /// @param aliasType the name of the literal's type
  static @Nullable String text(IdName object, String aliasType, CatalogSnapshot catalog) {
    IdNames ids = new IdNames(catalog);
    if (object.kind() == IdName.Kind.TYPE) {
      return catalog.definerOf(object.id()) == null ? null : typeText(object.id(), catalog);
    }
    TableDescriptor indexed = ids.tableOfIndex(object.id());
    if (indexed != null) {
      return QuotedName.joined(
          List.of(
              catalog.schemaName(indexed.schema()), Objects.requireNonNull(ids.partName(object))));
    }
    return switch (catalog.find(object.id())) {
      case FunctionDescriptor function ->
          QuotedName.joined(ids.qualifiedName(function))
              + (aliasType.equals("regprocedure")
                  ? signature(function.argumentTypes(), catalog)
                  : "");
      case OperatorDescriptor operator ->
          QuotedName.of(catalog.schemaName(operator.schema()))
              + "."
              + operator.name()
              + (aliasType.equals("regoperator")
                  ? signature(List.of(operator.left(), operator.right()), catalog)
                  : "");
      case CustomObject custom when !(custom instanceof CastDescriptor) ->
          QuotedName.joined(ids.qualifiedName(custom));
      case SchemaDescriptor schema -> QuotedName.of(schema.name());
      case null, default -> null;
    };
  }

  private static String signature(List<Integer> types, CatalogSnapshot catalog) {
    return types.stream()
        .map(oid -> oid == 0 ? "NONE" : typeText(oid, catalog))
        .collect(Collectors.joining(",", "(", ")"));
  }

  private static String typeText(int oid, CatalogSnapshot catalog) {
    SqlType type = catalog.type(oid);
    Descriptor definer = catalog.definerOf(oid);
    IdNames ids = new IdNames(catalog);
    return definer == null
        ? type.displayName()
        : QuotedName.joined(ids.qualifiedName(definer))
            + "[]".repeat(ids.typeName(type, ExplicitForms.GENERATED).arrayBounds().size());
  }

  /// Returns the type that a `regtype` literal names without a search path, or null.
  static @Nullable SqlType type(String literal, CatalogSnapshot catalog) {
    try {
      return new TypeBinder(withoutPath(catalog)).bind(Scripts.typeName(literal)).type();
    } catch (SqlError needsSearchPath) {
      // Earlier releases stored the literal as it was written.
      return null;
    }
  }

  /// Returns the only function whose stored form is a literal, or null.
  static @Nullable FunctionDescriptor function(
      String literal, boolean signature, CatalogSnapshot catalog) {
    Matcher name = QUALIFIED_NAME.matcher(literal);
    List<FunctionDescriptor> found =
        name.lookingAt()
            ? Lists.filter(
                withoutPath(catalog).userFunctions(QuotedName.parts(name.group())),
                each ->
                    literal.equals(
                        text(
                            new IdName(IdName.Kind.OBJECT, each.id()),
                            signature ? "regprocedure" : "regproc",
                            catalog)))
            : List.of();
    return found.size() == 1 ? found.getFirst() : null;
  }

  private static CatalogView withoutPath(CatalogSnapshot catalog) {
    return new CatalogView(catalog, List.of(), SystemTables.byName());
  }
}
