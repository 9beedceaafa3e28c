package io.halcyon.sql.ddl.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.RangeConstructors;
import io.halcyon.sql.pgcatalog.schema.PgRanges;
import io.halcyon.sql.text.scalar.StringText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE TYPE … AS RANGE`.
public record RangeDdlExecutor(CatalogEditor editor) {
  private static final Set<String> OPTIONS =
      Set.of(
          "subtype",
          "subtype_opclass",
          "collation",
          "canonical",
          "subtype_diff",
          "multirange_type_name");

  public String create(QualifiedName name, List<Option> written) {
    SchemaDescriptor place = editor.view().schemaForNew(name.parts());
    EnumDdlExecutor types = new EnumDdlExecutor(editor);
    types.requireNameUnused(place.id(), name.last());
    Map<String, TypeName> options = options(written);
    SqlType subtype = subtype(options.get("subtype"), options.get("collation"));
    TypeName named = options.get("subtype_opclass");
    String operatorClass =
        PgRanges.operatorClass(
            named == null ? null : named.name().last(), subtype, editor.snapshot());
    ColumnRules.requireStorable(subtype, name.last(), name.at());
    if (options.containsKey("canonical")) {
      throw new SqlError(
              SqlState.INVALID_OBJECT_DEFINITION,
              "cannot specify a canonical function without a pre-created shell type")
          .withHint("A canonical function must be written in C, which is not supported.");
    }
    TypeName difference = options.get("subtype_diff");
    RangeDescriptor range =
        new RangeDescriptor(
            editor.transaction().ids().take(RangeDescriptor.IDS),
            place.id(),
            name.last(),
            subtype.declaredOid(),
            subtype.collation(),
            operatorClass,
            difference == null ? 0 : difference(difference.name(), subtype),
            null);
    TypeName given = options.get("multirange_type_name");
    MultirangeDescriptor multirange =
        new MultirangeDescriptor(
            range.multirangeId(),
            given == null ? place.id() : editor.view().schemaForNew(given.name().parts()).id(),
            given == null ? multirangeName(name.last()) : given.name().last(),
            null);
    types.requireNameUnused(multirange.schema(), multirange.name());
    if (multirange.schema() == range.schema() && multirange.name().equals(range.name())) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT, "type \"%s\" already exists".formatted(range.name()));
    }
    editor.transaction().edit().replace(List.of(range, multirange), List.of());
    return "CREATE TYPE";
  }

  /// Every option's value is a name, which the parser reads as that of a type.
  private static Map<String, TypeName> options(List<Option> written) {
    Map<String, TypeName> options = new HashMap<>();
    for (Option option : written) {
      if (!OPTIONS.contains(option.name())) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "type attribute \"%s\" not recognized".formatted(option.name()));
      }
      if (options.put(option.name(), OptionText.name(option)) != null) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
    }
    return options;
  }

  private SqlType subtype(@Nullable TypeName name, @Nullable TypeName collation) {
    if (name == null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "type attribute \"subtype\" is required");
    }
    TypeBinder binder = new TypeBinder(editor.view());
    SqlType type = binder.bind(name).type();
    if (type.kind() == SqlType.Kind.PSEUDO) {
      throw new SqlError(SqlState.DATATYPE_MISMATCH, "range subtype cannot be " + type);
    }
    if (collation != null && !type.collatable()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "range collation specified but subtype does not support collation");
    }
    return new StoredCollations(editor.view())
        .stored(binder.collated(type, collation == null ? null : collation.name()));
  }

  private int difference(QualifiedName name, SqlType subtype) {
    List<SqlType> arguments = List.of(subtype, subtype);
    String signature = String.join(".", name.parts()) + "(%s, %s)".formatted(subtype, subtype);
    Function function =
        editor.view().overloads(name.parts()).stream()
            .filter(
                each -> each.arguments().equals(arguments) && each.kind() == Function.Kind.FUNCTION)
            .findFirst()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.UNDEFINED_FUNCTION,
                    "function %s does not exist".formatted(signature)));
    editor.view().requireTrusted(name.parts(), function);
    boolean returnsFloat = function.result().equals(Types.FLOAT8) && !function.returnsSet();
    if (!returnsFloat || function.volatility() != Function.Volatility.IMMUTABLE) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "range subtype diff function %s must %s"
              .formatted(
                  signature, returnsFloat ? "be immutable" : "return type double precision"));
    }
    if (function.isOfUsers()) {
      editor.privilegeChecker().require(Privilege.EXECUTE, function.id());
    }
    return function.id();
  }

  private static String multirangeName(String range) {
    return StringText.name(
        range.contains("range")
            ? range.replaceFirst("range", "multirange")
            : range + "_multirange");
  }

  /// Requires that no changed function has the name and the arguments of a constructor, and the
  /// reverse. One would take over the other's calls in stored SQL.
  ///
  /// @throws SqlError 42723
  public static void requireDistinctConstructors(
      List<DescriptorDiff> differences, CatalogSnapshot catalog) {
    for (Descriptor written : DescriptorDiff.written(differences)) {
      UserDefinedType type =
          written instanceof FunctionDescriptor function
              ? catalog.userType(function.schema(), function.name())
              : written instanceof UserDefinedType own ? own : null;
      if (!(type instanceof RangeDescriptor || type instanceof MultirangeDescriptor)) {
        continue;
      }
      List<Function> constructors = RangeConstructors.of(catalog.type(type.id()));
      for (FunctionDescriptor function : catalog.routines().named(type.schema(), type.name())) {
        List<SqlType> arguments = catalog.routines().of(function.id()).signature().arguments();
        if (Lists.any(constructors, each -> each.arguments().equals(arguments))) {
          throw new SqlError(
              SqlState.DUPLICATE_FUNCTION,
              "function \"%s\" already exists with same argument types".formatted(type.name()));
        }
      }
    }
  }
}
