package io.halcyon.sql.ddl.expression;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bind.BodyBinder;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds a `RETURN` or `BEGIN ATOMIC` body and prints it in stored form. That is the form of a
/// {@link ViewQuery}, in which also relations have their schemas and the {@link ExplicitForms} are
/// written out. No caller's search path or settings change its meaning. An instance serves one
/// body.
public final class BodyText implements Spelling {
  private final CatalogView view;
  private final CatalogView withoutPath;
  private final SessionContext session;
  private final boolean temporary;
  private final ExplicitForms forms;
  private final ViewQuery asInView;

  private BodyText(
      SessionContext session, boolean temporary, ExplicitForms forms, ViewQuery asInView) {
    this.view = asInView.view();
    this.withoutPath = new CatalogView(view.snapshot(), List.of(), SystemTables.byName());
    this.session = session;
    this.temporary = temporary;
    this.forms = forms;
    this.asInView = asInView;
  }

  /// Returns the stored text of a body.
  ///
  /// @param written its statements
  /// @param schema the routine's schema
  /// @param parameters the routine's input parameters
  /// @throws SqlError if the body is invalid, or has no stored form
  public static String of(
      String written,
      SchemaDescriptor schema,
      String routine,
      List<OutputColumn> parameters,
      CatalogView view,
      SessionContext session) {
    List<Statement> statements = Parser.parse(written);
    DmlPrivilegeChecker names = new DmlPrivilegeChecker(view, session).withoutExecution();
    ExplicitForms forms = new ExplicitForms(routine, parameters);
    ResolvedLiterals literals = new ResolvedLiterals();
    for (Statement statement : statements) {
      new BodyBinder(names, session).bindWritten(statement, forms, literals::add);
    }
    StoredOperators operators = new StoredOperators(names.chosenOperators(), view.snapshot());
    BodyText spelling =
        new BodyText(
            session,
            SchemaDescriptor.isTemporary(schema),
            forms,
            new ViewQuery(literals, names.calls(), operators, view));
    String text = String.join(";\n", Lists.map(statements, each -> Printer.print(each, spelling)));
    operators.requireAllWritten();
    // This fails if the text has a name that still needs the author's search path.
    for (Statement statement : Parser.storedScript(text)) {
      new BodyBinder(spelling.withoutPath, session)
          .bindStored(statement, Lists.map(parameters, OutputColumn::type), _ -> {});
    }
    return text;
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    List<Expression> explicit = forms.of(expression);
    return explicit == null
        ? asInView.insteadOf(expression)
        : String.join(", ", Lists.map(explicit, each -> Printer.print(each, this)));
  }

  @Override
  public @Nullable String label(Query.Item item) {
    return forms.needsLabel(item) ? ColumnNames.of(item) : item.label();
  }

  @Override
  public Query.Body body(Query.Body body) {
    return body instanceof Query.Table table ? table.asSelect() : body;
  }

  @Override
  public TableRef.Join join(TableRef.Join join) {
    List<String> common = forms.columnsOf(join);
    return common == null
        ? join
        : new TableRef.Join(
            join.at(),
            join.kind(),
            false,
            join.left(),
            join.right(),
            common.isEmpty() ? new Expression.BooleanLiteral(join.at(), true) : null,
            common.isEmpty() ? null : new TableRef.Using(common, null),
            join.alias());
  }

  @Override
  public List<DataStatement.Target> insertedColumns(
      Object insert, List<DataStatement.Target> written) {
    List<String> implied = forms.columnsOf(insert);
    return implied == null
        ? written
        : Lists.map(implied, name -> new DataStatement.Target(new Position(0), name, List.of()));
  }

  @Override
  public QualifiedName relation(QualifiedName name) {
    RelationDescriptor found = view.relation(name.parts());
    if (found == null) {
      // The name is that of a common table expression.
      return name;
    }
    PrivilegeChecker.of(view.snapshot(), session).requireSchemaOf((int) found.id());
    return lasting(new QualifiedName(name.at(), List.of(found.schema(), found.name())));
  }

  /// Unlike a view, a temporary body may name the row type of a temporary table.
  @Override
  public QualifiedName type(QualifiedName name) {
    SqlType type = view.type(name.parts());
    Integer schema = type == null ? null : schemaOf(type.declaredOid());
    if (type != null && schema == null && type.isArray()) {
      schema = schemaOf(Types.elementOf(type).declaredOid());
    }
    return schema == null
        ? name
        : lasting(
            new QualifiedName(name.at(), List.of(view.snapshot().schemaName(schema), name.last())));
  }

  /// Returns the schema of a user-defined type or a row type; null for any other.
  private @Nullable Integer schemaOf(int type) {
    int relation = RowTypes.relation(type);
    Descriptor found = view.snapshot().find(relation == 0 ? DomainDescriptor.idOf(type) : relation);
    return switch (found) {
      case UserDefinedType own -> own.schema();
      case Relation table -> table.schema();
      case null, default -> null;
    };
  }

  @Override
  public QualifiedName function(QualifiedName name) {
    return lasting(asInView.function(name));
  }

  /// Requires that the object of a qualified name lasts as long as the routine.
  private QualifiedName lasting(QualifiedName name) {
    if (!temporary
        && name.parts().size() > 1
        && name.parts().getFirst().equals(SchemaDescriptor.TEMPORARY.name())) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "\"%s\" is temporary".formatted(name.last()));
    }
    return name;
  }

  @Override
  public OperatorName operator(OperatorName name, Position at) {
    return asInView.operator(name, at);
  }

  @Override
  public QualifiedName collation(QualifiedName name) {
    return asInView.collation(name);
  }

  @Override
  public String literal(Position at, String value) {
    return asInView.literal(at, value);
  }
}
