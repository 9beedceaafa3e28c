package io.halcyon.sql.pgcatalog.function;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Implements `pg_describe_object` and `pg_identify_object`. An instance serves one call.
record ObjectDescriptions(CatalogView reader, SessionContext session) {
  private static final Map<String, String> DEFAULT_ACL_KINDS =
      Map.of("r", "relations", "S", "sequences", "f", "functions", "T", "types", "n", "schemas");

  private ObjectDirectory directory() {
    return ObjectDirectory.of(reader.snapshot());
  }

  private @Nullable String columnName(ObjectAddress address) {
    return address.kind() == ObjectClass.RELATION
        ? directory().columns(address.id()).get(address.column())
        : null;
  }

  private boolean exists(ObjectAddress address) {
    return directory().all(address.kind()).containsKey(address.id())
        && (address.column() == 0 || columnName(address) != null);
  }

  /// Returns the description of an object, or null if it does not exist.
  @Nullable String describe(ObjectAddress address) {
    if (!exists(address)) {
      return null;
    }
    ObjectDirectory.Entry entry = directory().get(address);
    String noun = address.kind().noun() + " ";
    return switch (address.kind()) {
      case RELATION ->
          (address.column() == 0 ? "" : "column " + columnName(address) + " of ")
              + entry.noun()
              + " "
              + alias("regclass", address.id());
      case TYPE -> noun + alias("regtype", address.id());
      case FUNCTION -> noun + alias("regprocedure", address.id());
      case COLLATION -> noun + QuotedName.along(reader.searchPath(), entry.schema(), entry.name());
      case TEXT_SEARCH_CONFIGURATION, TEXT_SEARCH_DICTIONARY, TEXT_SEARCH_TEMPLATE ->
          noun + QuotedName.along(reader.searchPath(), entry.schema(), entry.name());
      case OPERATOR -> noun + alias("regoperator", address.id());
      case CAST ->
          "cast from %s to %s"
              .formatted(
                  alias("regtype", Long.parseLong(entry.name())), alias("regtype", entry.parent()));
      case CONSTRAINT, RULE, TRIGGER, POLICY ->
          noun
              + entry.name()
              + (parent(entry).kind() == ObjectClass.TYPE ? "" : " on " + describe(parent(entry)));
      case DEFAULT_VALUE -> noun + "for " + describe(defaultedColumn(entry));
      case DEFAULT_ACL ->
          "default privileges on new %s belonging to role %s%s"
              .formatted(
                  DEFAULT_ACL_KINDS.get(entry.name()), role(entry.parent()), inSchema(entry));
      case ROLE -> noun + role(address.id());
      case PUBLICATION -> noun + entry.name();
      case PUBLICATION_RELATION, PUBLICATION_NAMESPACE ->
          "publication of %s in %s"
              .formatted(describe(published(address)), describe(publication(entry)));
      case SCHEMA, EXTENSION, LANGUAGE, ACCESS_METHOD, TABLESPACE, DATABASE -> noun + entry.name();
    };
  }

  /// Returns an object's type, schema, name and schema-qualified identity.
  Row identify(ObjectAddress address) {
    @Nullable Object[] values = {address.kind().noun(), null, null, null};
    if (exists(address)) {
      ObjectDirectory.Entry entry = directory().get(address);
      boolean unique = entry.parent() == 0 && address.kind() != ObjectClass.FUNCTION;
      values[0] = entry.noun() + (address.column() == 0 ? "" : " column");
      values[1] =
          entry.schema().isEmpty() || address.kind() == ObjectClass.DEFAULT_ACL
              ? null
              : QuotedName.of(entry.schema());
      values[2] = unique ? QuotedName.of(entry.name()) : null;
      values[3] = identity(address);
    }
    return new Row(
        List.of("type", "schema", "name", "identity"), Collections.nCopies(4, Types.TEXT), values);
  }

  private String identity(ObjectAddress address) {
    ObjectDirectory.Entry entry = directory().get(address);
    String name = QuotedName.of(entry.name());
    String qualified = entry.schema().isEmpty() ? name : QuotedName.of(entry.schema()) + "." + name;
    return switch (address.kind()) {
      case RELATION ->
          qualified
              + (address.column() == 0
                  ? ""
                  : "." + QuotedName.of(String.valueOf(columnName(address))));
      case TYPE -> typeIdentity(address.id(), qualified);
      case FUNCTION ->
          argumentTypes((int) address.id()).stream()
              .map(oid -> identity(ObjectClass.TYPE.at(oid)))
              .collect(Collectors.joining(",", qualified + "(", ")"));
      case CONSTRAINT, RULE, TRIGGER, POLICY -> name + " on " + identity(parent(entry));
      case DEFAULT_VALUE -> "for " + identity(defaultedColumn(entry));
      case DEFAULT_ACL ->
          "for role %s%s on %s"
              .formatted(
                  alias("regrole", entry.parent()),
                  inSchema(entry),
                  entry.name().equals("r") ? "tables" : DEFAULT_ACL_KINDS.get(entry.name()));
      case ROLE -> alias("regrole", address.id());
      case TEXT_SEARCH_CONFIGURATION, TEXT_SEARCH_DICTIONARY, TEXT_SEARCH_TEMPLATE -> qualified;
      case OPERATOR -> alias("regoperator", address.id());
      case CAST ->
          "(%s AS %s)"
              .formatted(
                  identity(ObjectClass.TYPE.at(Long.parseLong(entry.name()))),
                  identity(ObjectClass.TYPE.at(entry.parent())));
      case PUBLICATION -> name;
      case PUBLICATION_RELATION, PUBLICATION_NAMESPACE ->
          identity(published(address)) + " in " + describe(publication(entry));
      case COLLATION, SCHEMA, EXTENSION, LANGUAGE, ACCESS_METHOD, TABLESPACE, DATABASE -> qualified;
    };
  }

  /// Types that the SQL standard spells in keywords have no schema.
  private String typeIdentity(long oid, String qualified) {
    SqlType type = reader.snapshot().findType((int) oid);
    if (type == null || oid >= CatalogSnapshot.FIRST_USER_ID) {
      return type == null ? qualified : DdlDeparser.typeName(type, List.of(), reader.snapshot());
    }
    if (type.isArray() && !Types.isVector(type)) {
      return identity(ObjectClass.TYPE.at(type.elementOid())) + "[]";
    }
    return type.displayName().equals(QuotedName.of(type.name())) ? qualified : type.displayName();
  }

  private List<Integer> argumentTypes(int function) {
    Function constructor = RangeDescriptor.constructor(function, reader.snapshot());
    if (constructor != null) {
      return Lists.map(constructor.arguments(), SqlType::oid);
    }
    return reader.snapshot().find(function) instanceof FunctionDescriptor own
        ? own.argumentTypes()
        : Lists.map(
            Objects.requireNonNull(SupportFunctions.orCallable(function)).arguments(),
            SqlType::oid);
  }

  private ObjectAddress parent(ObjectDirectory.Entry entry) {
    boolean domain = reader.snapshot().find((int) entry.parent()) instanceof DomainDescriptor;
    return (domain ? ObjectClass.TYPE : ObjectClass.RELATION).at(entry.parent());
  }

  /// Returns the table or schema of an entry in a publication.
  private ObjectAddress published(ObjectAddress entry) {
    boolean table = entry.kind() == ObjectClass.PUBLICATION_RELATION;
    return (table ? ObjectClass.RELATION : ObjectClass.SCHEMA).at(directory().get(entry).parent());
  }

  private static ObjectAddress publication(ObjectDirectory.Entry entry) {
    return ObjectClass.PUBLICATION.at(Long.parseLong(entry.name()));
  }

  private static ObjectAddress defaultedColumn(ObjectDirectory.Entry entry) {
    return ObjectAddress.ofColumn(entry.parent(), Integer.parseInt(entry.name()));
  }

  private static String inSchema(ObjectDirectory.Entry entry) {
    return entry.schema().isEmpty() ? "" : " in schema " + entry.schema();
  }

  private @Nullable String role(long oid) {
    return AclColumns.roleName(oid, reader.snapshot(), session);
  }

  private String alias(String type, long oid) {
    return TextFormats.write(Objects.requireNonNull(Types.find(type)), oid, session);
  }
}
