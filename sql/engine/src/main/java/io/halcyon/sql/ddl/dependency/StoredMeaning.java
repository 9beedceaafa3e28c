package io.halcyon.sql.ddl.dependency;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tests stored SQL by binding it. Its text does not show which casts and which overloads of an
/// operator it uses.
public final class StoredMeaning {
  private static final SessionContext SESSION = SessionContext.FOR_TEXTS;

  private final Predicate<Binding> test;

  /// Tests whether SQL binds differently in two catalogs.
  public StoredMeaning(CatalogSnapshot one, CatalogSnapshot other) {
    // A text that does not bind in the first catalog has no meaning to lose.
    this(binding -> {
      List<Object> first = fingerprint(binding, one);
      return first != null && !first.equals(fingerprint(binding, other));
    });
  }

  private StoredMeaning(Predicate<Binding> test) {
    this.test = test;
  }

  /// Tests whether bound SQL has an expression of some kind.
  public static StoredMeaning having(CatalogSnapshot catalog, Predicate<BoundExpression> kind) {
    return new StoredMeaning(
        binding -> Lists.any(Objects.requireNonNullElse(nodes(binding, catalog), List.of()), kind));
  }

  /// Binds stored SQL, and passes its expressions to a visitor.
  private interface Binding {
    void visit(CatalogView names, Consumer<BoundExpression> visitor);
  }

  /// Returns whether any stored SQL of an object differs.
  public static boolean differs(Descriptor object, CatalogSnapshot one, CatalogSnapshot other) {
    StoredMeaning meaning = new StoredMeaning(one, other);
    if (object instanceof Relation view && meaning.inQuery(view)) {
      return true;
    }
    if (object instanceof DomainDescriptor domain) {
      return Lists.any(Dependencies.texts(domain), text -> meaning.inDomain(domain, text));
    }
    return object instanceof TableDescriptor table
        && (Lists.any(Dependencies.texts(table), text -> meaning.inExpression(table, text))
            || Lists.any(table.triggers(), each -> meaning.inTrigger(table, each))
            || Lists.any(table.security().policies(), each -> meaning.inPolicy(table, each)));
  }

  public boolean inQuery(Relation view) {
    String query = view.query();
    return query != null
        && test.test((names, visitor) ->
            UserCalls.visit(
                QueryBinder.bind((Query) Parser.stored(query), names.inside(view), SESSION),
                visitor));
  }

  /// @param text a default, a check or an expression of an index
  public boolean inExpression(TableDescriptor table, String text) {
    return test.test((names, visitor) -> {
      RowExpressions binder = RowExpressions.over(names, SESSION, table.relation(""));
      Expression parsed = StoredSql.parse(text);
      UserCalls.visit(binder.bind(parsed), visitor);
      for (ColumnDescriptor column : table.columns()) {
        if (text.equals(column.defaultText())) {
          UserCalls.visit(
              binder.assigned(parsed, column.name(), column.sqlType(), column.modifier()), visitor);
        }
      }
    });
  }

  public boolean inTrigger(TableDescriptor table, TriggerDescriptor trigger) {
    String text = trigger.condition();
    return text != null
        && test.test((names, visitor) ->
            UserCalls.visit(
                RowExpressions.over(names, SESSION, null)
                    .ofTriggers(table.relation(""))
                    .condition(StoredSql.parse(text)),
                visitor));
  }

  public boolean inPolicy(TableDescriptor table, Policy policy) {
    return test.test((names, visitor) -> {
      CatalogSnapshot catalog = names.snapshot();
      for (Policy.Condition condition : policy.conditions()) {
        UserCalls.visit(
            RowExpressions.ofPolicy(
                    names.inside(condition.asView(table, catalog)),
                    SESSION,
                    table.relation(catalog.schemaName(table.schema())))
                .condition(StoredSql.parse(condition.text())),
            visitor);
      }
    });
  }

  public boolean inDomain(DomainDescriptor domain, String text) {
    return test.test((names, visitor) -> {
      SqlType type = names.snapshot().type(domain.type());
      RowExpressions binder = RowExpressions.ofValue(type, domain.modifier(), names, SESSION);
      Expression parsed = StoredSql.parse(text);
      UserCalls.visit(
          text.equals(domain.defaultText())
              ? binder.assigned(parsed, domain.name(), type, domain.modifier())
              : binder.condition(parsed),
          visitor);
    });
  }

  /// Returns the kinds, types and functions of all nodes; null if the text does not bind.
  private static @Nullable List<Object> fingerprint(Binding binding, CatalogSnapshot catalog) {
    List<BoundExpression> nodes = nodes(binding, catalog);
    return nodes == null
        ? null
        : Lists.map(
            nodes,
            each ->
                List.of(
                    each.getClass(),
                    each.type().oid(),
                    Lists.map(BoundTrees.functions(each), Function::id)));
  }

  /// Returns null if the text does not bind.
  private static @Nullable List<BoundExpression> nodes(Binding binding, CatalogSnapshot catalog) {
    List<BoundExpression> nodes = new ArrayList<>();
    try {
      binding.visit(SystemTables.viewForStoredSql(catalog), nodes::add);
      return nodes;
    } catch (SqlError unbound) {
      return null;
    }
  }
}
