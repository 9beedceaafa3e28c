package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.BodyBinder;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Binds one stored text as every router would, and collects its references. An instance serves one
/// text.
public final class TextBinder {
  private static final SessionContext SESSION = SessionContext.FOR_TEXTS;

  private final StoredText text;
  private final CatalogSnapshot catalog;
  private final CatalogView names;
  private final List<BoundExpression> expressions = new ArrayList<>();

  /// @param names has the text's owner
  TextBinder(StoredText text, CatalogView names) {
    this.text = text;
    this.catalog = names.snapshot();
    this.names = names;
  }

  /// Returns the names that a text sees.
  static CatalogView namesOf(StoredText text, CatalogSnapshot catalog) {
    return SystemTables.viewForStoredSql(catalog.in(catalog.databaseOf(text.owner())));
  }

  /// Binds a text. If that fails, the result has the error and the references found before it.
  ///
  /// @param catalog has the text's owner, with the same columns
  public static BoundText bind(StoredText text, CatalogSnapshot catalog) {
    CatalogView plain = namesOf(text, catalog);
    ReferenceCollector collector = new ReferenceCollector(plain, null);
    TextBinder binder = new TextBinder(text, plain.reportingTo(collector));
    SqlError error = null;
    try {
      if (text.kind().hasStatements()) {
        Parser.storedScript(text.sql()).forEach(binder::bind);
      } else {
        binder.bind(new Parser(ParserConfig.DEFAULT).expression(text.sql()));
      }
    } catch (SqlError e) {
      error = e;
    }
    binder.relationsById().forEach(collector::relationById);
    return new BoundText(
        text,
        collector.occurrences(),
        collector.literals(),
        collector.systemRelations(),
        List.copyOf(binder.expressions),
        error);
  }

  void bind(Statement statement) {
    if (text.owner() instanceof FunctionDescriptor function) {
      new BodyBinder(names, SESSION)
          .bind(statement, Lists.map(function.argumentTypes(), catalog::type), expressions::add);
    } else {
      UserCalls.visit(
          QueryBinder.bind((Query) statement, names.inside((Relation) text.owner()), SESSION),
          expressions::add);
    }
  }

  void bind(Expression parsed) {
    switch (text.kind()) {
      case COLUMN_DEFAULT -> {
        ColumnDescriptor column = table().columnById(text.slot().id());
        add(overRow().assigned(parsed, column.name(), column.sqlType(), column.modifier()));
      }
      case INDEX_EXPRESSION, PARTITION_KEY -> add(overRow().bind(parsed));
      case CHECK, INDEX_PREDICATE, ROW_FILTER -> add(overRow().condition(parsed));
      case TRIGGER_CONDITION ->
          add(RowExpressions.over(names, SESSION, null).ofTriggers(relation()).condition(parsed));
      case POLICY_USING, POLICY_CHECK -> {
        CatalogView inside = names.inside(policyCondition().asView(table(), catalog));
        add(RowExpressions.ofPolicy(inside, SESSION, relation()).condition(parsed, "POLICY"));
      }
      case DOMAIN_DEFAULT -> {
        DomainDescriptor domain = (DomainDescriptor) text.owner();
        addValue(parsed, domain.name(), domain.type(), domain.modifier());
      }
      case DOMAIN_CHECK -> {
        DomainDescriptor domain = (DomainDescriptor) text.owner();
        SqlType base = catalog.type(domain.type());
        add(RowExpressions.ofValue(base, domain.modifier(), names, SESSION).condition(parsed));
      }
      case PARAMETER_DEFAULT -> {
        FunctionDescriptor.Parameter parameter =
            ((FunctionDescriptor) text.owner()).parameters().get(text.slot().position());
        addValue(parsed, parameter.name(), parameter.type(), -1);
      }
      case QUERY, ROUTINE_BODY -> throw new IllegalArgumentException("not an expression");
    }
  }

  /// Returns the relations that are known without binding, and so even if the text does not bind.
  private List<Integer> relationsById() {
    if (text.kind() == StoredText.Kind.QUERY) {
      return Dependencies.needs((Relation) text.owner());
    }
    if (text.kind() == StoredText.Kind.ROUTINE_BODY) {
      return RegclassIds.mentionedIn(text.sql());
    }
    List<Integer> ids = new ArrayList<>(RegclassIds.relationsIn(text.sql()));
    if (text.kind().isPolicy()) {
      policyCondition().names().values().stream().map(Policy.Used::id).sorted().forEach(ids::add);
    }
    return ids;
  }

  private void addValue(Expression parsed, String target, int type, int modifier) {
    RowExpressions binder = RowExpressions.over(names, SESSION, null);
    add(binder.assigned(parsed, target, catalog.type(type), modifier));
  }

  private void add(BoundExpression bound) {
    UserCalls.visit(bound, expressions::add);
  }

  private TableDescriptor table() {
    return (TableDescriptor) text.owner();
  }

  private RelationDescriptor relation() {
    return table().relation(catalog.schemaName(table().schema()));
  }

  private RowExpressions overRow() {
    return RowExpressions.over(names, SESSION, relation());
  }

  private Policy.Condition policyCondition() {
    Policy policy =
        Lists.filter(table().security().policies(), each -> each.id() == text.slot().id())
            .getFirst();
    return Objects.requireNonNull(
        text.kind() == StoredText.Kind.POLICY_USING ? policy.using() : policy.check());
  }
}
