package io.halcyon.sql.ddl.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TypeUsers;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.DomainCheck;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE DOMAIN` and `ALTER DOMAIN`.
public final class DomainDdlExecutor {
  private final CatalogEditor editor;
  private final EnumDdlExecutor types;

  public DomainDdlExecutor(CatalogEditor editor) {
    this.editor = editor;
    this.types = new EnumDdlExecutor(editor);
  }

  /// Returns the domain with the given name.
  static DomainDescriptor find(CatalogView view, QualifiedName name) {
    if (view.userType(name.parts()) instanceof DomainDescriptor found) {
      return found;
    }
    SqlType type = view.type(name.parts());
    throw type == null
        ? new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "type \"%s\" does not exist".formatted(String.join(".", name.parts())))
        : new SqlError(SqlState.WRONG_OBJECT_TYPE, "%s is not a domain".formatted(type));
  }

  public String create(ObjectStatement.CreateDomain create) {
    String name = create.name().last();
    SchemaDescriptor place = editor.view().schemaForNew(create.name().parts());
    types.requireNameUnused(place.id(), name);
    TypeBinder.Typed baseType = typed(create.type());
    if (baseType.type().kind() == SqlType.Kind.PSEUDO) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "\"%s\" is not a valid base type for a domain".formatted(baseType.type().name()));
    }
    ColumnRules.requireStorable(baseType.type(), name, create.type().at());
    Domain base = baseType.type().domain();
    if (base != null) {
      editor.storage().requireFinalized("a domain over a domain");
    }
    DomainDescriptor created =
        new DomainDescriptor(
            editor.newId(),
            place.id(),
            name,
            baseType.type().declaredOid(),
            baseType.modifier(),
            false,
            null,
            List.of(),
            null,
            new StoredCollations(editor.view())
                .declared(baseType.type(), create.constraints())
                .collation());
    Boolean nullable = null;
    for (Constraint constraint : create.constraints()) {
      switch (constraint.body()) {
        case Constraint.Nullability(boolean allowed) -> {
          if (nullable != null && nullable != allowed) {
            throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting NULL/NOT NULL constraints");
          }
          nullable = allowed;
          created = created.withNotNull(!allowed);
        }
        case Constraint.DefaultValue(Expression value) -> {
          if (created.defaultText() != null) {
            throw new SqlError(SqlState.SYNTAX_ERROR, "multiple default expressions");
          }
          created = withDefault(created, value);
        }
        case Constraint.Collation _ -> {
          // The collation has already been applied to the type.
        }
        default -> created = withCheck(created, constraint);
      }
    }
    if (base != null && created.defaultText() == null) {
      // As in PostgreSQL, later changes of the base's default do not apply.
      created = created.withDefault(base.defaultText());
    }
    editor.transaction().edit().put(created);
    return "CREATE DOMAIN";
  }

  private TypeBinder.Typed typed(TypeName name) {
    try {
      return new TypeBinder(editor.view()).bind(name);
    } catch (SqlError e) {
      throw e.withoutPosition();
    }
  }

  private DomainDescriptor withDefault(DomainDescriptor domain, Expression value) {
    SqlType type = editor.snapshot().type(domain.type());
    return domain.withDefault(
        ColumnRules.resolveDefault(
            editor, Printer.print(value), domain.name(), type, domain.modifier()));
  }

  /// @throws SqlError if a domain cannot have this kind of constraint
  private DomainDescriptor withCheck(DomainDescriptor domain, Constraint constraint) {
    Expression condition =
        switch (constraint.body()) {
          case Constraint.Check(Expression given) -> given;
          case Constraint.Key key -> throw impossible(key.primary() ? "primary key" : "unique");
          case Constraint.ForeignKey _ -> throw impossible("foreign key");
          case Constraint.Exclusion _ -> throw impossible("exclusion");
          default -> throw SqlError.unsupported("this constraint of a domain", constraint.at());
        };
    Constraint.Attributes attributes = constraint.attributes();
    if (attributes.noInherit()) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "check constraints for domains cannot be marked NO INHERIT");
    }
    if (attributes.deferrable() != null || attributes.notValid()) {
      throw SqlError.unsupported("NOT VALID or DEFERRABLE of a domain", constraint.at());
    }
    BiFunction<CatalogView, Expression, BoundExpression> binding =
        (names, each) ->
            RowExpressions.ofValue(
                    editor.snapshot().type(domain.type()),
                    domain.modifier(),
                    names,
                    editor.session())
                .condition(each);
    try {
      BoundExpression bound = binding.apply(editor.view(), condition);
      StoredSql.requireNoSubquery(bound, "check constraint");
      if (castsTo(domain, bound)) {
        throw SqlError.unsupported("a check of a domain that casts to that domain");
      }
      if (!UserCalls.in(List.of(bound)).isEmpty()) {
        editor.storage().requireFinalized("a user-defined function in the check of a domain");
      }
    } catch (SqlError e) {
      throw e.withoutPosition();
    }
    List<String> taken = domain.checks().stream().map(CheckDescriptor::name).toList();
    String given = constraint.name();
    if (given != null && taken.contains(given)) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "constraint \"%s\" for domain \"%s\" already exists".formatted(given, domain.name()));
    }
    String name =
        given == null
            ? DefaultObjectNames.constraint(taken, domain.name(), List.of(), "check")
            : given;
    List<CheckDescriptor> checks = new ArrayList<>(domain.checks());
    checks.add(
        new CheckDescriptor(
            editor.newId(),
            name,
            StoredSql.of(condition, editor.view(), binding),
            true,
            List.of()));
    return domain.withChecks(checks);
  }

  /// Returns whether an expression needs the checks of a domain. One of them that did could not be
  /// bound.
  private boolean castsTo(DomainDescriptor domain, BoundExpression expression) {
    return BoundTrees.find(
            expression,
            BoundExpression.DomainValue.class,
            cast ->
                Lists.any(withDerived(domain), each -> each.is(cast.type().declaredOid()))
                    || Lists.any(cast.conditions(), check -> castsTo(domain, check)))
        != null;
  }

  private static SqlError impossible(String kind) {
    return new SqlError(
        SqlState.SYNTAX_ERROR, "%s constraints not possible for domains".formatted(kind));
  }

  public String alter(TableStatement.AlterTable alter) {
    DomainDescriptor domain = find(editor.view(), alter.name());
    for (AlterAction action : alter.actions()) {
      domain =
          switch (action) {
            case AlterAction.SetDefault set -> withDefault(domain, set.value());
            case AlterAction.AddConstraint(_, Constraint constraint) -> {
              DomainDescriptor changed = withCheck(domain, constraint);
              validateExistingValues(
                  domain.withNotNull(false).withChecks(List.of(changed.checks().getLast())),
                  SqlState.CHECK_VIOLATION,
                  "column \"%s\" of table \"%s\" contains values that violate the new constraint");
              yield changed;
            }
            case AlterAction.DropConstraint drop -> without(domain, drop);
            case AlterAction.Simple simple -> changed(domain, simple);
            default -> throw SqlError.unsupported("this change of a domain", alter.at());
          };
    }
    types.putChanged(domain);
    return "ALTER DOMAIN";
  }

  private DomainDescriptor changed(DomainDescriptor domain, AlterAction.Simple simple) {
    return switch (simple.action()) {
      case "DROP DEFAULT" -> domain.withDefault(null);
      case "DROP NOT NULL" -> domain.withNotNull(false);
      case "SET NOT NULL" -> {
        validateExistingValues(
            domain.withNotNull(true).withChecks(List.of()),
            SqlState.NOT_NULL_VIOLATION,
            "column \"%s\" of table \"%s\" contains null values");
        yield domain.withNotNull(true);
      }
      default -> throw SqlError.unsupported("ALTER DOMAIN " + simple.action(), simple.at());
    };
  }

  private DomainDescriptor without(DomainDescriptor domain, AlterAction.DropConstraint drop) {
    List<CheckDescriptor> kept =
        domain.checks().stream().filter(check -> !check.name().equals(drop.name())).toList();
    if (kept.size() == domain.checks().size()) {
      editor.skipOrThrow(drop.ifExists(), noConstraint(domain, drop.name()));
    }
    return domain.withChecks(kept);
  }

  private static SqlError noConstraint(DomainDescriptor domain, String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "constraint \"%s\" of domain \"%s\" does not exist".formatted(name, domain.name()));
  }

  /// Returns the domain with one of its constraints renamed.
  DomainDescriptor renamed(DomainDescriptor domain, String constraint, String newName) {
    List<CheckDescriptor> checks = new ArrayList<>(domain.checks());
    checks.replaceAll(check -> check.name().equals(constraint) ? check.named(newName) : check);
    if (checks.equals(domain.checks())) {
      throw noConstraint(domain, constraint);
    }
    return domain.withChecks(checks);
  }

  /// Requires that the values in all columns of the domain satisfy the given version of it.
  ///
  /// @param message a format string that takes the column name and the table name
  private void validateExistingValues(DomainDescriptor domain, String state, String message) {
    EvaluationContext context = Executor.contextWithoutTables(editor.session());
    SqlType type = domain.type(editor.snapshot().type(domain.type()), "");
    List<DomainDescriptor> derived = withDerived(domain);
    for (TableDescriptor table : editor.snapshot().tablesUsing(domain)) {
      for (ColumnDescriptor column : table.columns()) {
        if (!Lists.any(derived, each -> each.isUsedBy(column))) {
          for (DomainDescriptor each : derived) {
            if (TypeUsers.contains(column.sqlType(), each)) {
              throw ColumnRules.isStored(each, table);
            }
          }
          continue;
        }
        int ordinal = table.ordinal(column.id());
        boolean array = column.sqlType().isArray() && !type.isArray();
        DomainCheck check =
            check(array ? Objects.requireNonNull(DomainDescriptor.arrayOf(type)) : type);
        try {
          editor
              .transaction()
              .tables()
              .forEach(
                  table.id(),
                  context,
                  rows -> check.require(rows.columns().get(ordinal), rows.size(), context));
        } catch (SqlError e) {
          throw e.sqlState().equals(state)
              ? new SqlError(state, message.formatted(column.name(), table.name()))
              : e;
        }
      }
    }
  }

  /// Returns a domain and the domains over it or its array type, directly or not.
  private List<DomainDescriptor> withDerived(DomainDescriptor domain) {
    List<DomainDescriptor> all = new ArrayList<>(List.of(domain));
    for (Descriptor user : new TypeUsers(editor.snapshot()).direct(domain)) {
      if (user instanceof DomainDescriptor derived) {
        all.addAll(withDerived(derived));
      }
    }
    return all;
  }

  private DomainCheck check(SqlType type) {
    Domain domain = Objects.requireNonNull(type.domain());
    return new DomainCheck(
        domain, RowExpressions.over(editor.view(), editor.session(), null).conditions(type));
  }

  /// Returns whether a value satisfies the type's domain constraints; true if the type is not a
  /// domain.
  public boolean allows(SqlType type, @Nullable Object value) {
    try {
      if (type.domain() != null) {
        EvaluationContext context = Executor.contextWithoutTables(editor.session());
        check(type).require(Vector.repeat(type.physicalType(), value, 1), 1, context);
      }
      return true;
    } catch (SqlError e) {
      if (e.sqlState().equals(SqlState.CHECK_VIOLATION)
          || e.sqlState().equals(SqlState.NOT_NULL_VIOLATION)) {
        return false;
      }
      throw e;
    }
  }
}
