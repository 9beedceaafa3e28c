package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.FunctionDeparser;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The stored form of a `regtype`, `regproc` or `regprocedure` literal that names a user's object.
/// It has the schemas, so the reader's search path does not matter. Stateless.
public final class ObjectLiterals {
  private static final String IDENTIFIER = "(?:(?:\"[^\"]*+\")++|[\\w$]++)";
  private static final Pattern QUALIFIED_NAME = Pattern.compile(IDENTIFIER + "\\." + IDENTIFIER);

  private ObjectLiterals() {}

  /// Returns the stored form of a constant; null unless it denotes a user's type or function.
  public static @Nullable String of(BoundExpression.Constant constant, CatalogSnapshot catalog) {
    if (!(constant.value() instanceof Long oid) || oid < CatalogSnapshot.FIRST_USER_ID) {
      return null;
    }
    return switch (constant.type().name()) {
      case "regtype" -> ofType(oid.intValue(), catalog);
      case "regproc" -> ofFunction(oid.intValue(), false, catalog);
      case "regprocedure" -> ofFunction(oid.intValue(), true, catalog);
      default -> null;
    };
  }

  /// Returns null if there is no such type.
  public static @Nullable String ofType(int oid, CatalogSnapshot catalog) {
    SqlType type = catalog.findType(oid);
    return type == null ? null : DdlDeparser.typeName(type, List.of(), catalog);
  }

  /// Returns null if there is no such function.
  public static @Nullable String ofFunction(int id, boolean signature, CatalogSnapshot catalog) {
    FunctionDeparser function = FunctionDeparser.of(id, withoutPath(catalog));
    return function == null ? null : signature ? function.signature() : function.name();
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
                each -> literal.equals(ofFunction(each.id(), signature, catalog)))
            : List.of();
    return found.size() == 1 ? found.getFirst() : null;
  }

  private static CatalogView withoutPath(CatalogSnapshot catalog) {
    return new CatalogView(catalog, List.of(), SystemTables.byName());
  }
}
