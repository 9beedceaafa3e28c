package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.RoutineText;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.scalar.IntegerText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The text format of the OID alias types, such as `regclass` and `regtype`. Stateless.
final class ObjectNames {

  private ObjectNames() {}

  /// Resolves a name or number to an OID.
  ///
  /// @throws SqlError if there is no such object
  static Long read(SqlType type, String text, SessionContext session) {
    if (type.equals(Types.OID) || (!text.isEmpty() && text.chars().allMatch(ObjectNames::digit))) {
      return IntegerText.readOid(text);
    }
    if (text.equals("-")) {
      return 0L;
    }
    return switch (type.name()) {
      case "regclass" ->
          found(
              session.services().nameLookup().relationOid(text),
              SqlState.UNDEFINED_TABLE,
              "relation",
              text);
      case "regtype" -> found(typeNamed(text, session), SqlState.UNDEFINED_OBJECT, "type", text);
      case "regnamespace" ->
          found(
              session.services().nameLookup().schemaOid(text),
              SqlState.INVALID_SCHEMA_NAME,
              "schema",
              text);
      case "regrole" ->
          found(
              session.services().nameLookup().roleOid(text, session),
              SqlState.UNDEFINED_OBJECT,
              "role",
              text);
      case "regconfig", "regdictionary" ->
          (long)
              SearchObjects.of(session.services().lastCatalogView())
                  .require(
                      Objects.requireNonNull(SearchObjects.kindOf(type)), QuotedName.parts(text))
                  .id();
      case "regproc" -> FunctionNames.byName(text, session);
      case "regprocedure" -> FunctionNames.bySignature(text, session);
      case "regoper" -> OperatorNames.bySymbol(text, session);
      case "regoperator" -> OperatorNames.bySignature(text, session);
      default -> throw SqlError.unsupported("a name of type " + type);
    };
  }

  private static boolean digit(int character) {
    return character >= '0' && character <= '9';
  }

  private static Long found(@Nullable Long oid, String state, String kind, String text) {
    if (oid == null) {
      throw new SqlError(state, "%s \"%s\" does not exist".formatted(kind, text));
    }
    return oid;
  }

  private static @Nullable Long typeNamed(String text, SessionContext session) {
    String name = text.strip();
    for (SqlType type : Types.all()) {
      if (type.displayName().equals(name) || type.name().equals(name)) {
        return (long) type.oid();
      }
    }
    return session.services().nameLookup().typeOid(name);
  }

  private static @Nullable String signature(long oid, SessionContext session) {

    Function function = SupportFunctions.orCallable((int) oid);
    return function == null
        ? null
        : function.arguments().stream()
            .map(type -> typeName(type.oid(), session))
            .collect(
                Collectors.joining(
                    ",", name(function, QuotedName.of(function.name()), session) + "(", ")"));
  }

  /// Returns the name of an object; its number if there is none.
  static String write(SqlType type, long oid, SessionContext session) {
    @Nullable String name =
        switch (type.name()) {
          case "regclass" -> session.services().displayNames().relationName(oid);
          case "regtype" -> typeName(oid, session);
          case "regnamespace" -> session.services().displayNames().schemaName(oid);
          case "regrole" -> roleName(oid, session);
          case "regoper" -> OperatorNames.symbol(oid, session);
          case "regoperator" -> OperatorNames.signature(oid, session);
          case "regconfig", "regdictionary" -> searchObjectName(type, oid, session);
          case "regproc" -> {
            RoutineText own = session.services().displayNames().routineText(oid);
            yield own == null ? functionName(oid, session) : own.name();
          }
          case "regprocedure" -> {
            RoutineText own = session.services().displayNames().routineText(oid);
            yield own == null ? signature(oid, session) : own.signature();
          }
          default -> Long.toString(oid);
        };
    // A hyphen is the name of an operator.
    boolean hyphen = oid == 0 && !type.name().startsWith("regoper");
    return name == null ? (hyphen ? "-" : Long.toString(oid)) : name;
  }

  private static @Nullable String searchObjectName(SqlType type, long oid, SessionContext session) {
    SearchObjects objects = SearchObjects.of(session.services().lastCatalogView());
    CustomObject found = objects.find(Objects.requireNonNull(SearchObjects.kindOf(type)), oid);
    if (found == null) {
      return null;
    }
    String ofExtension =
        found.id() == SearchObjects.UNACCENT.id()
            ? session
                .services()
                .displayNames()
                .extensionObjectName(Extension.UNACCENT, found.name())
            : null;
    if (ofExtension != null) {
      return ofExtension;
    }
    return objects.isVisible(found) ? QuotedName.of(found.name()) : objects.qualifiedName(found);
  }

  private static @Nullable String roleName(long oid, SessionContext session) {
    String name = session.services().displayNames().roleName(oid, session);
    return name == null ? null : QuotedName.of(name);
  }

  private static @Nullable String typeName(long oid, SessionContext session) {
    @Nullable SqlType builtIn = Types.find((int) oid);
    return builtIn == null || Extension.has(builtIn)
        ? session.services().displayNames().typeName(oid, -1)
        : builtIn.displayName();
  }

  private static @Nullable String functionName(long oid, SessionContext session) {

    @Nullable Function function = SupportFunctions.orCallable((int) oid);
    if (function == null) {
      return null;
    }
    boolean overloaded = Functions.named(function.name()).size() > 1;
    return name(function, (overloaded ? "pg_catalog." : "") + function.name(), session);
  }

  /// @param plain the name to use if the function belongs to no extension
  private static String name(Function function, String plain, SessionContext session) {
    Extension extension = Extension.of(function);
    String name =
        extension == null
            ? null
            : session.services().displayNames().extensionObjectName(extension, function.name());
    return name == null ? plain : name;
  }
}
