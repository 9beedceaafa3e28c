package io.halcyon.sql.reference;

import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Reference.Kind;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.reference.BoundText.Literal;
import io.halcyon.sql.reference.BoundText.Occurrence;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns what the binder resolves into {@link Reference}s. An instance serves one text.
final class ReferenceCollector implements ExplicitForms.Source {
  private final CatalogView names;
  private final CatalogSnapshot catalog;
  private final Set<Occurrence> occurrences = new LinkedHashSet<>();
  private final Map<Integer, List<Reference>> byOffset = new HashMap<>();
  private final @Nullable ExplicitForms forms;
  private final Map<Integer, List<Literal>> literals = new LinkedHashMap<>();
  private final Map<Integer, List<Operator>> operators = new HashMap<>();
  private final Set<String> systemRelations = new HashSet<>();
  private final Map<Integer, List<BoundExpression>> nodes = new HashMap<>();
  private int columnsOffset;
  private boolean inOtherText;

  /// @param forms null unless the text is to be stored
  ReferenceCollector(CatalogView names, @Nullable ExplicitForms forms) {
    this.forms = forms;
    this.names = names;
    this.catalog = names.snapshot();
  }

  List<Occurrence> occurrences() {
    return List.copyOf(occurrences);
  }

  List<Literal> literals() {
    return literals.values().stream().map(List::getLast).toList();
  }

  /// Returns the distinct types of a literal, each with its value. The left operand of `BETWEEN` or
  /// `IN` may have several.
  List<BoundExpression.Constant> meaningsOf(Position at, String written) {
    Map<SqlType, BoundExpression.Constant> byType = new LinkedHashMap<>();
    for (Literal each : literals.getOrDefault(at.offset(), List.of())) {
      if (each.written().equals(written)) {
        byType.put(each.meant().type(), each.meant());
      }
    }
    return List.copyOf(byType.values());
  }

  List<Reference> referencesAt(Position at) {
    return byOffset.getOrDefault(at.offset(), List.of());
  }

  List<Operator> operatorsAt(Position at) {
    return operators.getOrDefault(at.offset(), List.of());
  }

  List<BoundExpression> nodesAt(Position at) {
    return nodes.getOrDefault(at.offset(), List.of());
  }

  @Override
  public @Nullable ExplicitForms forms() {
    return inOtherText ? null : forms;
  }

  Set<String> systemRelations() {
    return Set.copyOf(systemRelations);
  }

  /// Adds a relation that the text or its descriptor has by id.
  void relationById(int id) {
    if (catalog.find(id) instanceof Relation) {
      add(Kind.RELATION, id, 0, Occurrence.BY_ID);
    }
  }

  private void add(Kind kind, int id, int part, int offset) {
    if (!inOtherText && (id == 0 || catalog.find(id) != null)) {
      Reference reference = new Reference(kind, id, part);
      if (occurrences.add(new Occurrence(reference, offset))) {
        byOffset.computeIfAbsent(offset, _ -> new ArrayList<>()).add(reference);
      }
    }
  }

  @Override
  public void relation(RelationDescriptor relation, Position at) {
    if (relation.kind() != RelationDescriptor.Kind.VIRTUAL) {
      add(Kind.RELATION, (int) relation.id(), 0, at.offset());
    } else if (!inOtherText) {
      systemRelations.add(relation.name());
    }
  }

  @Override
  public void resolvingColumns(Position at) {
    if (!inOtherText) {
      columnsOffset = at.offset();
    }
  }

  @Override
  public ColumnUse columnsOf(RelationDescriptor relation, ColumnUse use) {
    if (!(catalog.find((int) relation.id()) instanceof Relation stored)) {
      return use;
    }
    return place -> {
      use.add(place);
      if (place >= 0 && place < relation.columns().size()) {
        int number =
            stored instanceof TableDescriptor table ? table.columns().get(place).id() : place + 1;
        add(Kind.COLUMN, stored.id(), number, columnsOffset);
      }
    };
  }

  @Override
  public void groupedByPrimaryKey(RelationDescriptor relation) {
    if (catalog.find((int) relation.id()) instanceof TableDescriptor table) {
      add(Kind.PRIMARY_KEY, table.id(), table.primary().id(), Occurrence.BY_ID);
    }
  }

  @Override
  public void field(SqlType row, int index, Position at) {
    if (index < row.fields().size()) {
      addField(row, row.fields().get(index).name(), at.offset());
    }
  }

  private void addField(SqlType row, String name, int offset) {
    IdName field = new IdNames(catalog).field(row, name);
    if (field != null) {
      add(Kind.FIELD, field.id(), field.part(), offset);
    }
  }

  @Override
  public ColumnUse fieldsOf(List<Map.Entry<SqlType, List<String>>> calls) {
    List<Map.Entry<SqlType, String>> columns = new ArrayList<>();
    calls.forEach(
        call -> call.getValue().forEach(name -> columns.add(Map.entry(call.getKey(), name))));
    return place -> {
      if (place >= 0 && place < columns.size()) {
        addField(columns.get(place).getKey(), columns.get(place).getValue(), columnsOffset);
      }
    };
  }

  @Override
  public void operator(Operator operator, Position at) {
    if (forms() != null) {
      operators.computeIfAbsent(at.offset(), _ -> new ArrayList<>()).add(operator);
    }
  }

  @Override
  public void objectLiteral(IdName object, Position at) {
    TableDescriptor indexed = new IdNames(catalog).tableOfIndex(object.id());
    if (object.kind() == IdName.Kind.TYPE) {
      SqlType type = catalog.findType(object.id());
      if (type != null) {
        type(type, at);
      }
    } else if (indexed != null) {
      add(Kind.INDEX, indexed.id(), object.id(), at.offset());
    } else if (catalog.find(object.id()) instanceof FunctionDescriptor) {
      add(Kind.FUNCTION, object.id(), 0, at.offset());
    } else if (catalog.find(object.id()) instanceof CustomObject) {
      customObject(object.id(), at);
    }
  }

  @Override
  public void constraint(RelationDescriptor relation, String name, Position at) {
    IndexDescriptor index =
        catalog.find((int) relation.id()) instanceof TableDescriptor table
            ? table.index(name)
            : null;
    if (index != null) {
      add(Kind.INDEX, (int) relation.id(), index.id(), at.offset());
    }
  }

  @Override
  public void node(BoundExpression node, Position at) {
    if (forms() != null) {
      nodes.computeIfAbsent(at.offset(), _ -> new ArrayList<>()).add(node);
    }
  }

  @Override
  public void type(SqlType type, Position at) {
    addType(Kind.TYPE, type, at);
    if (Extension.has(type)) {
      add(Kind.EXTENSION_TYPE, 0, type.declaredOid(), at.offset());
    }
  }

  private void addType(Kind kind, SqlType type, Position at) {
    Descriptor definer = catalog.definerOf(type.declaredOid());
    if (definer != null) {
      add(kind, definer.id(), type.declaredOid(), at.offset());
    }
  }

  @Override
  public void collation(Collation collation, Position at) {
    if (catalog.find(collation.oid()) instanceof CollationDescriptor) {
      add(Kind.COLLATION, collation.oid(), 0, at.offset());
    } else {
      add(Kind.PREDEFINED_COLLATION, 0, collation.oid(), at.offset());
    }
  }

  @Override
  public void function(Function function, Position at) {
    if (function.isOfUsers()) {
      add(Kind.FUNCTION, function.id(), 0, at.offset());
    } else {
      // The constructors of a user-defined range have no descriptors, and the name of their type.
      addType(Kind.TYPE, function.result(), at);
    }
  }

  @Override
  public void customObject(int id, Position at) {
    add(Kind.CUSTOM_OBJECT, id, 0, at.offset());
  }

  @Override
  public void literal(String written, BoundExpression.Constant meant) {
    if (!inOtherText) {
      literals
          .computeIfAbsent(meant.at().offset(), _ -> new ArrayList<>())
          .add(new Literal(written, meant));
      // A literal is parsed as the base type of a domain.
      addType(Kind.LITERAL, meant.type().declaredAs(null), meant.at());
    }
  }

  @Override
  public boolean needsLiteralValues() {
    return true;
  }

  @Override
  public boolean takesObjectName(SqlType type, String name, Position at) {
    SqlType element = type.isArray() ? Types.elementOf(type) : type;
    if (!at.stored() || !Types.namesObjects(element) || SearchObjects.kindOf(element) != null) {
      return false;
    }
    switch (type.name()) {
      case "regclass" -> addIndex(name, at);
      case "regtype" -> {
        SqlType named = ObjectLiterals.type(name, catalog);
        if (named != null) {
          type(named, at);
        }
      }
      case "regproc", "regprocedure" -> {
        FunctionDescriptor named =
            ObjectLiterals.function(name, type.name().equals("regprocedure"), catalog);
        if (named != null) {
          add(Kind.FUNCTION, named.id(), 0, at.offset());
        }
      }
      default -> {}
    }
    return true;
  }

  /// Stored SQL has other relations by id.
  private void addIndex(String name, Position at) {
    List<String> parts = QuotedName.parts(name);
    TableDescriptor table = parts.size() == 2 ? names.tableOfIndex(parts) : null;
    IndexDescriptor index = table == null ? null : table.index(parts.getLast());
    if (table != null && index != null) {
      add(Kind.INDEX, table.id(), index.id(), at.offset());
    }
  }

  @Override
  public <T> T inOtherText(Supplier<T> binding) {
    boolean before = inOtherText;
    inOtherText = true;
    try {
      return binding.get();
    } finally {
      inOtherText = before;
    }
  }
}
