package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A domain.
///
/// @param type OID of the base type, which may be a domain or an array of one
/// @param modifier of the base type
/// @param defaultText the default for columns without their own, as SQL; null for NULL
/// @param checks constraints on `VALUE`
public record DomainDescriptor(
    int id,
    int schema,
    String name,
    int type,
    int modifier,
    boolean notNull,
    @Nullable String defaultText,
    List<CheckDescriptor> checks,
    @Nullable String comment,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Collation collation)
    implements UserDefinedType {
  /// The offset from a domain's id to the OID of its array type. Array types have no stored
  /// descriptor.
  private static final int ARRAYS_FROM = 1 << 28;

  public DomainDescriptor {
    checks = List.copyOf(checks);
  }

  /// Returns the OID of a domain's array type.
  public static int arrayOf(int id) {
    return ARRAYS_FROM + id;
  }

  public static boolean isArray(int oid) {
    return oid / ARRAYS_FROM == 1;
  }

  /// Returns the domain id for the OID of a domain or of its array type.
  public static int idOf(int oid) {
    return isArray(oid) ? oid - ARRAYS_FROM : oid;
  }

  /// Returns a domain's array type: an array of the base type, with each element checked. Returns
  /// null if the base type is itself an array.
  public static @Nullable SqlType arrayOf(SqlType declared) {
    Domain domain = Objects.requireNonNull(declared.domain());
    SqlType array = declared.isArray() ? null : Types.arrayOf(declared.declaredAs(null));
    return array == null
        ? null
        : array.declaredAs(
            new Domain(
                arrayOf(domain.oid()),
                domain.schema(),
                "_" + domain.name(),
                domain.modifier(),
                false,
                null,
                List.of(),
                domain));
  }

  /// Returns a built-in type, the built-in domain or its array type; null for other OIDs.
  static @Nullable SqlType builtIn(int oid) {
    return oid == arrayOf(Types.EARTH.declaredOid())
        ? arrayOf(Types.EARTH)
        : Types.findDeclared(oid);
  }

  /// Returns the resolved type.
  ///
  /// @param over the base type
  /// @param schemaName the name of the domain's schema
  public SqlType type(SqlType over, String schemaName) {
    Domain base = over.domain();
    List<Domain.Check> all = new ArrayList<>(base == null ? List.of() : base.checks());
    if (base != null && base.element() != null) {
      // This condition is never false, but its cast checks the elements.
      IdName array = new IdName(IdName.Kind.TYPE, base.oid());
      all.add(new Domain.Check("", "cardinality(CAST(VALUE AS %s)) >= 0".formatted(array)));
    }
    SqlType value = base == null ? null : over;
    checks.forEach(check -> all.add(new Domain.Check(check.name(), check.condition(), value)));
    boolean required = notNull || (base != null && base.notNull());
    return over.collated(collation)
        .declaredAs(new Domain(id, schemaName, name, modifier, required, defaultText, all, null));
  }

  @Override
  public boolean is(int oid) {
    return idOf(oid) == id;
  }

  @Override
  public DomainDescriptor named(int newSchema, String newName) {
    return new DomainDescriptor(
        id, newSchema, newName, type, modifier, notNull, defaultText, checks, comment, collation);
  }

  @Override
  public DomainDescriptor commented(@Nullable String text) {
    return new DomainDescriptor(
        id, schema, name, type, modifier, notNull, defaultText, checks, text, collation);
  }

  public DomainDescriptor withNotNull(boolean value) {
    return new DomainDescriptor(
        id, schema, name, type, modifier, value, defaultText, checks, comment, collation);
  }

  public DomainDescriptor withDefault(@Nullable String text) {
    return new DomainDescriptor(
        id, schema, name, type, modifier, notNull, text, checks, comment, collation);
  }

  public DomainDescriptor withChecks(List<CheckDescriptor> newChecks) {
    return new DomainDescriptor(
        id, schema, name, type, modifier, notNull, defaultText, newChecks, comment, collation);
  }
}
