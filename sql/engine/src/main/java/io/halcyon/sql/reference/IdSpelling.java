package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bind.ImpliedOperators;
import io.halcyon.sql.bind.NamedParameters;
import io.halcyon.sql.bind.RowFields;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Prints SQL in stored form, once it has been bound with {@link #names}. An instance serves one
/// text.
final class IdSpelling implements Spelling {
  private static final Position GENERATED = ExplicitForms.GENERATED;

  private final CatalogView view;
  private final CatalogSnapshot catalog;
  private final ExplicitForms forms;
  private final ReferenceCollector bound;
  private final IdLiterals literals;

  /// @param isExpression whether the text is one expression, and not statements
  IdSpelling(CatalogView view, NamedParameters parameters, boolean isExpression) {
    this.view = view;
    this.catalog = view.snapshot();
    this.forms = new ExplicitForms(catalog, parameters);
    this.bound = new ReferenceCollector(view, forms);
    this.literals = new IdLiterals(catalog, bound, isExpression);
  }

  /// Returns the catalog with which the text must be bound.
  CatalogView names() {
    return view.reportingTo(bound);
  }

  List<Reference> references() {
    return Lists.map(bound.occurrences(), BoundText.Occurrence::reference);
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    if (expression.at().offset() == GENERATED.offset()) {
      return null;
    }
    List<Query.Item> explicit = forms.of(expression);
    if (explicit != null) {
      return String.join(", ", Lists.map(explicit, each -> Printer.print(each.expression(), this)));
    }
    Expression other =
        switch (expression) {
          case Expression.Indirection selection -> forms.selection(selection);
          case Expression.Row row -> row(row);
          case Expression.TypedLiteral literal
              when hasOtherName(literal.type()) || literals.of(literal) != null ->
              typedLiteral(literal);
          case Expression.StringLiteral _, Expression.Cast _ -> literals.of(expression);
          default -> withOperators(expression);
        };
    return other == null ? null : Printer.print(other, this);
  }

  private boolean hasOtherName(TypeName type) {
    return !type(type.name()).equals(type.name());
  }

  /// In stored SQL, an id before a string says how to read that string.
  private Expression typedLiteral(Expression.TypedLiteral literal) {
    var cast =
        new Expression.Cast(
            GENERATED,
            new Expression.StringLiteral(literal.valueAt(), literal.value()),
            literal.type());
    return Objects.requireNonNullElse(literals.of(cast), cast);
  }

  @Override
  public String literal(Position at, String value) {
    return literals.canonical(at, value);
  }

  private Expression row(Expression.Row row) {
    List<Expression> values = new ArrayList<>();
    for (Expression field : row.fields()) {
      List<Query.Item> explicit = forms.of(field);
      values.addAll(
          explicit == null ? List.of(field) : Lists.map(explicit, Query.Item::expression));
    }
    for (BoundExpression node : bound.nodesAt(row.at())) {
      SqlType type = node.type();
      if (node instanceof BoundExpression.RowConstructor
          && type.isComposite()
          && catalog.definerOf(type.oid()) != null
          && type.fields().size() == values.size()) {
        return constructor(type, values);
      }
    }
    return new Expression.Row(GENERATED, values, row.explicit() || values.size() < 2);
  }

  private Expression constructor(SqlType type, List<Expression> values) {
    List<Expression> fields = new ArrayList<>();
    for (TypeDetails.Field field : type.fields()) {
      IdName id = Objects.requireNonNull(new IdNames(catalog).field(type, field.name()));
      fields.add(new Expression.NamedArgument(GENERATED, id.name(), values.get(fields.size())));
    }
    return new Expression.Call(
        GENERATED,
        byId(IdName.Kind.CONSTRUCTOR, type.oid()),
        new Expression.Arguments(Expression.CallQuantifier.NONE, fields, false, List.of(), false),
        null,
        null);
  }

  private static QualifiedName byId(IdName.Kind kind, int id) {
    return new QualifiedName(GENERATED, List.of(new IdName(kind, id).name()));
  }

  /// Writes out the user-defined operators that a keyword implies; returns null if there are none.
  private @Nullable Expression withOperators(Expression expression) {
    List<Position> places =
        expression instanceof Expression.Case branches && branches.operand() != null
            ? Lists.map(branches.whens(), Expression.When::at)
            : List.of(expression.at());
    List<Operator> used = places.stream().flatMap(at -> bound.operatorsAt(at).stream()).toList();
    if (!Lists.any(used, IdSpelling::isOfUsers)) {
      return null;
    }
    Expression explicit =
        new ImpliedOperators(symbol -> named(OperatorName.of(symbol), used)).of(expression);
    if (explicit != null && Lists.any(ImpliedOperators.repeatedIn(expression), this::isVolatile)) {
      throw SqlError.unsupported(
              "a volatile operand of an implied user-defined operator in stored SQL")
          .withHint("Write the operator itself, as in x = ANY (...) for IN.");
    }
    return explicit;
  }

  private boolean isVolatile(Expression operand) {
    List<BoundExpression> nodes = new ArrayList<>();
    var _ =
        Printer.print(
            operand,
            new Spelling() {
              @Override
              public @Nullable String insteadOf(Expression part) {
                nodes.addAll(bound.nodesAt(part.at()));
                return null;
              }
            });
    return !nodes.stream().allMatch(DeterminismAnalyzer::isDeterministic);
  }

  private static boolean isOfUsers(Operator operator) {
    return operator.id() >= CatalogSnapshot.FIRST_USER_ID;
  }

  @Override
  public OperatorName operator(OperatorName name, Position at) {
    return at.offset() == GENERATED.offset() ? name : named(name, bound.operatorsAt(at));
  }

  private static OperatorName named(OperatorName name, List<Operator> candidates) {
    List<Operator> used = Lists.filter(candidates, each -> each.symbol().equals(name.symbol()));
    if (!Lists.any(used, IdSpelling::isOfUsers)) {
      return name.schema().isEmpty() || name.schema().getLast().equals("pg_catalog")
          ? name
          : new OperatorName(
              List.of(IdName.BUILT_IN, name.schema().getLast()), name.symbol(), true);
    }
    if (used.stream().map(Operator::id).distinct().count() > 1) {
      throw severalOperators();
    }
    return new OperatorName(
        byId(IdName.Kind.OBJECT, used.getFirst().id()).parts(), name.symbol(), true);
  }

  static SqlError severalOperators() {
    return SqlError.unsupported(
            "a comparison by several operators, of which one is user-defined, in stored SQL")
        .withHint("Compare the fields or values one by one.");
  }

  @Override
  public QualifiedName function(QualifiedName name) {
    if (name.at().offset() == GENERATED.offset()) {
      return name;
    }
    for (Reference each : bound.referencesAt(name.at())) {
      Descriptor object = catalog.find(each.id());
      if (each.kind() == Reference.Kind.FUNCTION
          && object != null
          && object.name().equals(name.last())) {
        return byId(IdName.Kind.OBJECT, each.id());
      }
    }
    // A cast, or the constructor of a range, has the name of its type.
    QualifiedName type = userType(name);
    if (type != null) {
      return type;
    }
    List<String> parts = name.parts();
    boolean cannotBeCaptured =
        parts.size() == 1
            ? !Catalog.BUILT_IN.functions(parts).isEmpty()
            : List.of("pg_catalog", "information_schema").contains(parts.get(parts.size() - 2));
    return cannotBeCaptured ? name : builtIn(name);
  }

  /// An extension's objects are visible in every schema. The name keeps the one that was written,
  /// where dumps create the extension.
  private static QualifiedName builtIn(QualifiedName name) {
    List<String> parts = new ArrayList<>(List.of(IdName.BUILT_IN));
    parts.addAll(name.parts().subList(Math.max(0, name.parts().size() - 2), name.parts().size()));
    return new QualifiedName(GENERATED, parts);
  }

  private @Nullable QualifiedName userType(QualifiedName name) {
    for (Reference each : bound.referencesAt(name.at())) {
      Descriptor definer = each.kind() == Reference.Kind.TYPE ? catalog.find(each.id()) : null;
      if (definer != null
          && (name.last().equals(definer.name()) || name.last().equals("_" + definer.name()))) {
        return byId(IdName.Kind.TYPE, each.part());
      }
    }
    return null;
  }

  @Override
  public QualifiedName type(QualifiedName name) {
    boolean ofExtension =
        Lists.any(
            bound.referencesAt(name.at()), each -> each.kind() == Reference.Kind.EXTENSION_TYPE);
    return Objects.requireNonNullElse(userType(name), ofExtension ? builtIn(name) : name);
  }

  /// A predefined collation that knows only ASCII letters gets {@link Collation#ASCII_MARK}.
  @Override
  public QualifiedName collation(QualifiedName name) {
    CollationDescriptor own = view.userCollation(name.parts());
    if (own != null) {
      return byId(IdName.Kind.OBJECT, own.id());
    }
    Collation found = name.at().stored() ? null : view.collation(name.parts());
    return found != null && found.asciiOnly()
        ? new QualifiedName(
            GENERATED,
            List.of("pg_catalog", view.collationName(found.oid()) + Collation.ASCII_MARK))
        : name;
  }

  @Override
  public QualifiedName relation(QualifiedName name) {
    return forms.items().relation(name);
  }

  @Override
  public TableRef.@Nullable Alias alias(TableRef item, TableRef.@Nullable Alias written) {
    return forms.items().alias(item, written);
  }

  @Override
  public @Nullable String targetAlias(QualifiedName table, @Nullable String written) {
    return forms.items().name(table.at());
  }

  @Override
  public QualifiedName locked(QualifiedName item) {
    return forms.items().locked(item);
  }

  @Override
  public TableRef.Join join(TableRef.Join join) {
    return forms.join(join);
  }

  @Override
  public Query.Body body(Query.Body body) {
    return body instanceof Query.Table table ? table.asSelect() : body;
  }

  @Override
  public List<Query.Item> items(List<Query.Item> written) {
    List<Query.Item> items = new ArrayList<>();
    for (Query.Item item : written) {
      if (RowFields.starred(item.expression()) == null) {
        items.add(new Query.Item(item.at(), item.expression(), ColumnNames.of(item)));
      } else {
        items.addAll(Objects.requireNonNullElse(forms.of(item.expression()), List.of(item)));
      }
    }
    return items;
  }

  @Override
  public DataStatement.Target target(DataStatement.Target target) {
    return forms.target(target);
  }

  @Override
  public List<DataStatement.Target> insertedColumns(
      Object insert, List<DataStatement.Target> written) {
    List<String> implied = forms.columnsOf(insert);
    return implied == null
        ? written
        : Lists.map(implied, name -> new DataStatement.Target(GENERATED, name, List.of()));
  }

  @Override
  public String constraint(String name, Position at) {
    for (Reference each : bound.referencesAt(at)) {
      if (each.kind() == Reference.Kind.INDEX) {
        return new IdName(IdName.Kind.OBJECT, each.part()).name();
      }
    }
    return name;
  }
}
