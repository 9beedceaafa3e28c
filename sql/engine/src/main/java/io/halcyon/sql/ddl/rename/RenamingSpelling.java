package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.reference.ObjectLiterals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Prints a stored text with the new names of the objects that it resolved to. Output columns keep
/// their names. An instance serves one text.
final class RenamingSpelling implements Spelling {
  private final BoundText old;
  private final NameChanges changes;
  private final Rewrite rewrite;
  private final ItemNames items;
  private final AlteredValues values;
  private final Map<Integer, BoundText.Literal> literals = new HashMap<>();
  // The old names of the renamed objects, columns and fields that the text uses.
  private final Set<String> replacedNames = new HashSet<>();
  // The replacements are printed with this spelling too, and must not be replaced again.
  private final Set<Expression> replacements = Collections.newSetFromMap(new IdentityHashMap<>());

  private RenamingSpelling(BoundText old, NameChanges changes, Rewrite rewrite) {
    this.old = old;
    this.changes = changes;
    this.rewrite = rewrite;
    this.items = new ItemNames(old, changes, rewrite);
    this.values = new AlteredValues(changes.after());
    old.literals().forEach(each -> literals.put(each.meant().at().offset(), each));
    old.references().forEach(this::addIfRenamed);
  }

  static String print(BoundText old, NameChanges changes, Rewrite rewrite) {
    String sql = StoredSql.respelled(old.text(), new RenamingSpelling(old, changes, rewrite));
    // Printing alone may change the text of an earlier release, which is no reason to store it.
    return sql.equals(StoredSql.respelled(old.text(), AS_WRITTEN)) ? old.text().sql() : sql;
  }

  @Override
  public QualifiedName type(QualifiedName name) {
    for (Reference type : old.referencesAt(name.at(), Reference.Kind.TYPE)) {
      List<String> now = changes.newName(type.id());
      String was = changes.oldName(type.id());
      if (now != null && (name.last().equals(was) || name.last().equals("_" + was))) {
        String last = name.last().equals(was) ? now.getLast() : "_" + now.getLast();
        boolean staysUnqualified =
            name.parts().size() == 1
                && now.getFirst().equals(SchemaDescriptor.PUBLIC_NAME)
                && Catalog.BUILT_IN.type(List.of(last)) == null;
        return new QualifiedName(
            name.at(), staysUnqualified ? List.of(last) : List.of(now.getFirst(), last));
      }
    }
    return name;
  }

  @Override
  public QualifiedName function(QualifiedName name) {
    // A cast or the constructor of a range has the name of its type.
    return type(renamed(name, Reference.Kind.FUNCTION));
  }

  @Override
  public QualifiedName collation(QualifiedName name) {
    return renamed(name, Reference.Kind.COLLATION);
  }

  @Override
  public QualifiedName relation(QualifiedName name) {
    return items.resolvesRelationsByName() ? renamed(name, Reference.Kind.RELATION) : name;
  }

  private QualifiedName renamed(QualifiedName name, Reference.Kind kind) {
    for (Reference object : old.referencesAt(name.at(), kind)) {
      List<String> now = changes.newName(object.id());
      if (now != null) {
        return new QualifiedName(name.at(), now);
      }
    }
    return name;
  }

  @Override
  public OperatorName operator(OperatorName name, Position at) {
    for (Reference object : old.referencesAt(at, Reference.Kind.CUSTOM_OBJECT)) {
      if (changes.after().find(object.id()) instanceof OperatorDescriptor operator) {
        String schema = changes.after().schemaName(operator.schema());
        return new OperatorName(List.of(schema), operator.name(), true);
      }
    }
    return name;
  }

  @Override
  public String literal(Position at, String value) {
    for (Reference index : old.referencesAt(at, Reference.Kind.INDEX)) {
      if (changes.after().find(index.id()) instanceof TableDescriptor table) {
        return QuotedName.joined(
            List.of(changes.after().schemaName(table.schema()), changes.newPartName(index)));
      }
    }
    for (Reference object : old.referencesAt(at, Reference.Kind.CUSTOM_OBJECT)) {
      List<String> now = changes.newName(object.id());
      if (now != null) {
        return QuotedName.joined(now);
      }
    }
    for (Reference type : old.referencesAt(at, Reference.Kind.TYPE)) {
      if (changes.newName(type.id()) != null) {
        return Objects.requireNonNull(ObjectLiterals.ofType(type.part(), changes.after()));
      }
    }
    for (Reference function : old.referencesAt(at, Reference.Kind.FUNCTION)) {
      // A signature also has the names of types.
      String name = ObjectLiterals.ofFunction(function.id(), value.endsWith(")"), changes.after());
      if (name != null) {
        return name;
      }
    }
    BoundText.Literal literal = literals.get(at.offset());
    return literal == null ? value : values.text(value, literal.meant().type());
  }

  /// `TABLE` takes no alias.
  @Override
  public Query.Body body(Query.Body body) {
    return body instanceof Query.Table table && alias(table.relation(), null) != null
        ? table.asSelect()
        : body;
  }

  @Override
  public TableRef.@Nullable Alias alias(TableRef item, TableRef.@Nullable Alias written) {
    String unaliased =
        switch (item) {
          case TableRef.Relation table -> relation(table.name()).last();
          case TableRef.Functions functions -> derivedName(functions.items().getFirst().call());
          case TableRef.Subquery _, TableRef.Join _ -> "";
        };
    return items.alias(item, written, unaliased);
  }

  @Override
  public @Nullable String targetAlias(QualifiedName table, @Nullable String written) {
    return items.targetAlias(table.last(), written, relation(table).last());
  }

  @Override
  public QualifiedName locked(QualifiedName item) {
    return new QualifiedName(item.at(), List.of(items.newName(item.last())));
  }

  @Override
  public String constraint(String name, Position at) {
    List<Reference> indexes = old.referencesAt(at, Reference.Kind.INDEX);
    return indexes.isEmpty() ? name : changes.newPartName(indexes.getFirst());
  }

  @Override
  public DataStatement.Target target(DataStatement.Target target) {
    List<Reference> columns = old.referencesAt(target.at(), Reference.Kind.COLUMN);
    return new DataStatement.Target(
        target.at(),
        columns.isEmpty() ? target.column() : changes.newPartName(columns.getFirst()),
        renamedFields(target.path(), old.referencesAt(target.at(), Reference.Kind.FIELD)));
  }

  @Override
  public @Nullable String label(Query.Item item) {
    if (StarExpansion.isStar(item.expression())) {
      return null;
    }
    String name = ColumnNames.of(item);
    String now = derivedName(item.expression());
    if (now.equals(ColumnNames.of(item.expression()))) {
      return item.label();
    }
    return now.equals(name) ? null : name;
  }

  /// Returns the column name that an expression has without a label, once it is rewritten.
  private String derivedName(Expression expression) {
    String was = ColumnNames.of(expression);
    // Printing every item twice would take time exponential in the depth of subqueries.
    return !(expression instanceof Expression.ScalarQuery) && mayChange(was)
        ? ColumnNames.of(StoredSql.parse(Printer.print(expression, this)))
        : was;
  }

  private boolean mayChange(String name) {
    return replacedNames.contains(name) || !items.newName(name).equals(name);
  }

  private void addIfRenamed(Reference used) {
    if (used.kind() == Reference.Kind.COLUMN || used.kind() == Reference.Kind.FIELD) {
      if (changes.isRenamedPart(used)) {
        replacedNames.add(changes.oldPartName(used));
      }
    } else if (changes.newName(used.id()) != null) {
      String name = changes.oldName(used.id());
      replacedNames.addAll(List.of(name, "_" + name));
    }
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    if (replacements.contains(expression)) {
      return null;
    }
    Expression changed =
        switch (expression) {
          case Expression.ColumnRef column -> items.column(column);
          case Expression.Indirection selection -> withNewFieldNames(selection);
          case Expression.Row row -> values.row(row, old.nodesAt(row.at()));
          case Expression _ when rewrite != Rewrite.DIRECT ->
              new ArgumentCasts(old, changes).apply(expression);
          default -> expression;
        };
    if (changed.equals(expression)) {
      return null;
    }
    replacements.add(changed);
    return Printer.print(changed, this);
  }

  private Expression withNewFieldNames(Expression.Indirection selection) {
    List<Reference> fields = new ArrayList<>();
    // The binder takes `(item).name` for `item.name`.
    if (selection.base() instanceof Expression.ColumnRef item && items.isItem(item)) {
      fields.addAll(items.renamedColumnsAt(item.at()));
    }
    fields.addAll(old.referencesAt(selection.at(), Reference.Kind.FIELD));
    return new Expression.Indirection(
        selection.at(), selection.base(), renamedFields(selection.path(), fields));
  }

  /// @param selected the fields that the path selects, in order; those of anonymous rows are absent
  private List<Accessor> renamedFields(List<Accessor> path, List<Reference> selected) {
    List<Reference> left = new ArrayList<>(selected);
    List<Accessor> renamed = new ArrayList<>();
    for (Accessor accessor : path) {
      int index =
          accessor instanceof Accessor.Field(String name)
              ? Lists.map(left, changes::oldPartName).indexOf(name)
              : -1;
      renamed.add(
          index < 0 ? accessor : new Accessor.Field(changes.newPartName(left.remove(index))));
    }
    return renamed;
  }
}
