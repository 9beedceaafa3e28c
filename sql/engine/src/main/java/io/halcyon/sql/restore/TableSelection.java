package io.halcyon.sql.restore;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.EnumDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.MultirangeDescriptor;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.dependency.StoredMeaning;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.TypeDetails.Label;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Selects tables from a backup together with their dependencies: their sequences, and the schemas
/// and types that the cluster lacks. Other referenced objects are resolved in the cluster by name.
///
/// Used by one thread.
final class TableSelection {
  private final CatalogSnapshot saved;
  private final CatalogSnapshot target;
  // The objects to restore, by their id in the backup.
  private final Map<Integer, Descriptor> selected = new TreeMap<>();
  // The ids of existing cluster objects that replace objects of the backup, by the id in the
  // backup.
  private final Map<Integer, Integer> existingIds = new HashMap<>();

  /// @param saved the backup's catalog, scoped to the tables' database like `target`
  /// @param names the table names, as written in SQL
  /// @throws SqlError if a table is not in the backup, already exists in the cluster, or references
  ///   an object that is neither restored nor in the cluster
  TableSelection(CatalogSnapshot saved, List<String> names, CatalogSnapshot target) {
    this.saved = saved;
    this.target = target;
    if (!Collation.sameOrder(saved.database().collation(), target.database().collation())) {
      throw new SqlError(
          SqlState.COLLATION_MISMATCH,
          "database \"%s\" has another locale in the cluster than in the backup"
              .formatted(target.database().name()));
    }
    existingIds.put(saved.database().id(), target.database().id());
    List<TableDescriptor> tables = withPartitions(names);
    tables.forEach(table -> selected.put(table.id(), table));
    tables.forEach(this::selectDependencies);
    tables.forEach(table ->
        existingIds.putAll(new PolicyDependencies(saved, target).of(table, selected.keySet())));
    tables.forEach(table -> selected.put(table.id(), withResolvedForeignKeys(table)));
  }

  /// A partitioned table includes its partitions. A partition without its parent is restored
  /// detached. No publication lists a restored table, because subscribers would lack its rows.
  private List<TableDescriptor> withPartitions(List<String> names) {
    Map<Integer, TableDescriptor> tables = new LinkedHashMap<>();
    for (String name : names) {
      saved.partitions().subtree(find(saved, name)).forEach(table -> tables.put(table.id(), table));
    }
    return tables.values().stream()
        .map(table -> tables.containsKey(table.parent()) ? table : table.withPartition(null))
        .map(table -> table.withReplication(table.replication().withoutMemberships()))
        .toList();
  }

  static TableDescriptor find(CatalogSnapshot saved, String name) {
    List<String> parts = QuotedName.parts(name);
    SchemaDescriptor schema = schemaOf(saved, parts);
    Relation found =
        parts.size() > 3 || schema == null ? null : saved.relation(schema.id(), parts.getLast());
    if (found instanceof TableDescriptor table && table.materialized() == null) {
      return table;
    }
    throw found == null
        ? new SqlError(SqlState.UNDEFINED_TABLE, "the backup has no table \"" + name + "\"")
        : new SqlError(SqlState.WRONG_OBJECT_TYPE, "\"" + name + "\" is not a table");
  }

  private void selectDependencies(TableDescriptor table) {
    schema(table.schema());
    requireFree(table.schema(), table.name());
    table.indexes().forEach(index -> requireFree(table.schema(), index.name()));
    table.columns().forEach(column -> type(column.type()));
    table.columns().forEach(column -> domain(DomainDescriptor.idOf(column.domain())));
    table.indexes().stream()
        .flatMap(index -> index.parts().stream())
        .forEach(part -> type(part.type()));
    table.columns().forEach(column -> sequences(column.defaultText()));
    String name = named(table.schema(), table.name());
    selectReferencedBy(table, name);
    for (FunctionDescriptor function : saved.routines().all()) {
      if (table.triggers().stream().anyMatch(each -> each.function() == function.id())) {
        function(name, function);
      }
    }
    PinnedFunctions inBackup = new PinnedFunctions(saved);
    PinnedFunctions inCluster = new PinnedFunctions(target);
    // The cluster may lack casts that the table does not use.
    if (!inBackup.meaning(table).equals(inCluster.meaning(table))
        || !inBackup.castMeanings(table).containsAll(inCluster.castMeanings(table))) {
      throw new SqlError(
          SqlState.INVALID_FUNCTION_DEFINITION,
          ("%s stores results of functions that are defined differently in the cluster: "
                  + "recreate them as in the backup")
              .formatted(named(table.schema(), table.name())));
    }
    for (Descriptor object : saved.all()) {
      if (object instanceof SequenceDescriptor sequence && sequence.ownerTable() == table.id()) {
        sequence(sequence.id());
      }
    }
  }

  private void sequences(@Nullable String defaultText) {
    for (int id : RegclassIds.relationsIn(defaultText == null ? "" : defaultText)) {
      if (saved.find(id) instanceof SequenceDescriptor) {
        sequence(id);
      }
    }
  }

  /// Resolves the collations, types and functions in the expressions of a table or domain. The
  /// expressions are stored as text, so any type of the same name is accepted.
  private void selectReferencedBy(Descriptor user, String name) {
    Lists.filter(saved.ofKind(CollationDescriptor.class), each -> each.usedBy(user, saved))
        .forEach(this::collation);
    for (CustomObject needed : saved.customObjects().all()) {
      if (StoredMeaning.differs(user, saved, saved.with(List.of(), List.of(needed.id())))
          && !Lists.any(
              target.customObjects().all(),
              each -> qualified(each, target).equals(qualified(needed, saved)))) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "%s uses the %s, which the cluster does not have: create it first"
                .formatted(name, needed.described(saved)));
      }
    }
    for (List<String> parts : typeNames(user)) {
      UserDefinedType type = ownType(saved, parts);
      if (type != null && ownType(target, parts) == null) {
        type(type.id());
      }
    }
    for (FunctionDescriptor function : saved.routines().all()) {
      if (Dependencies.calls(user, function, saved)) {
        function(name, function);
      }
    }
  }

  private static List<String> qualified(CustomObject object, CatalogSnapshot catalog) {
    return List.of(catalog.schemaName(object.namespace()), object.described(catalog));
  }

  /// The cluster's collation of that name is used if it has the same order.
  private void collation(CollationDescriptor collation) {
    schema(collation.schema());
    Integer schema = existingIds.get(collation.schema());
    CollationDescriptor existing =
        schema == null ? null : target.collation(schema, collation.name());
    if (existing == null) {
      selected.put(collation.id(), collation);
    } else if (Collation.sameOrder(existing.definition(), collation.definition())) {
      existingIds.put(collation.id(), existing.id());
    } else {
      throw new SqlError(
          SqlState.COLLATION_MISMATCH,
          "the collation %s is defined differently in the cluster than in the backup: rename it first"
              .formatted(named(collation.schema(), collation.name())));
    }
  }

  private static List<List<String>> typeNames(Descriptor user) {
    List<List<String>> names = new ArrayList<>();
    Spelling noting =
        new Spelling() {
          @Override
          public QualifiedName type(QualifiedName name) {
            names.add(name.parts());
            return name;
          }

          // The constructors of a range type have its name, with its schema.
          @Override
          public QualifiedName function(QualifiedName name) {
            return name.parts().size() > 1 ? type(name) : name;
          }
        };
    for (String text : Dependencies.texts(user)) {
      var _ = Printer.print(new Parser(ParserConfig.DEFAULT).expression(text), noting);
    }
    return names;
  }

  /// Stored expressions qualify all types outside `public` with their schema.
  private static @Nullable UserDefinedType ownType(CatalogSnapshot catalog, List<String> parts) {
    SchemaDescriptor schema = schemaOf(catalog, parts);
    return schema == null ? null : catalog.userType(schema.id(), parts.getLast());
  }

  private static @Nullable SchemaDescriptor schemaOf(CatalogSnapshot catalog, List<String> parts) {
    return catalog.schema(parts.size() == 1 ? "public" : parts.get(parts.size() - 2));
  }

  /// The dependencies of a function body cannot be determined, so the function must already exist
  /// in the cluster.
  private void function(String caller, FunctionDescriptor function) {
    SchemaDescriptor schema = target.schema(saved.schemaName(function.schema()));
    List<Integer> types =
        function.argumentTypes().stream()
            .map(type -> existingIds.getOrDefault(type, type))
            .toList();
    FunctionDescriptor existing =
        schema == null ? null : target.routines().find(schema.id(), function.name(), types);
    if (existing == null
        || existing.result() != existingIds.getOrDefault(function.result(), function.result())) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "%s calls the function %s, which the cluster does not have: create it first"
              .formatted(caller, named(function.schema(), function.name())));
    }
    existingIds.put(function.id(), existing.id());
  }

  private void schema(int id) {
    SchemaDescriptor schema = (SchemaDescriptor) Objects.requireNonNull(saved.find(id));
    SchemaDescriptor existing = target.schema(schema.name());
    if (existing == null) {
      selected.put(id, schema);
    } else {
      existingIds.put(id, existing.id());
    }
  }

  /// The schema id is from the backup; the cluster may have that schema under another id.
  private void requireFree(int schema, String name) {
    Integer existing = existingIds.get(schema);
    if (existing != null
        && (target.isNameTaken(existing, name) || target.userType(existing, name) != null)) {
      throw new SqlError(
          SqlState.DUPLICATE_TABLE,
          "the cluster has \"%s\" already: drop or rename it first, or give a new name with --as"
              .formatted(named(schema, name)));
    }
  }

  private String named(int schema, String name) {
    return QuotedName.of(saved.schemaName(schema)) + "." + QuotedName.of(name);
  }

  private void type(int oid) {
    if (oid < CatalogSnapshot.FIRST_USER_ID) {
      return;
    }
    if (saved.find(RowTypes.relation(oid)) instanceof Relation relation) {
      rowType(relation);
      return;
    }
    switch (saved.definitionOf(oid)) {
      case EnumDescriptor enumType -> type(enumType);
      case DomainDescriptor domain -> domain(domain.id());
      case CompositeDescriptor composite -> composite(composite);
      case RangeDescriptor range -> range(range);
      case MultirangeDescriptor multirange -> type(multirange.rangeId());
      case null ->
          throw new SqlError(SqlState.UNDEFINED_OBJECT, "the backup lacks the type " + oid);
    }
  }

  /// Returns the cluster's type with the name of one in the backup. If there is none, selects the
  /// one in the backup and returns null.
  private @Nullable UserDefinedType existingOrSelect(UserDefinedType type) {
    schema(type.schema());
    Integer schema = existingIds.get(type.schema());
    UserDefinedType existing = schema == null ? null : target.userType(schema, type.name());
    if (existing == null) {
      requireFree(type.schema(), type.name());
      selected.put(type.id(), type);
    }
    return existing;
  }

  private void composite(CompositeDescriptor type) {
    if (selected.containsKey(type.id()) || existingIds.containsKey(type.id())) {
      return;
    }
    type.attributes().forEach(each -> type(each.type()));
    UserDefinedType existing = existingOrSelect(type);
    if (existing == null) {
      selectReferencedBy(type, named(type.schema(), type.name()));
    } else {
      replace(type, existing, hasSameFields(type.id(), existing.id()));
    }
  }

  /// A relation whose row type a column has must be restored too, or exist in the cluster.
  private void rowType(Relation relation) {
    if (selected.containsKey(relation.id())
        || existingIds.containsKey(RowTypes.oid((Descriptor) relation))) {
      return;
    }
    SchemaDescriptor schema = target.schema(saved.schemaName(relation.schema()));
    Descriptor existing =
        schema == null ? null : (Descriptor) target.relation(schema.id(), relation.name());
    int oid = RowTypes.oid((Descriptor) relation);
    saved.type(oid).fields().forEach(field -> type(field.type().declaredOid()));
    if (existing == null
        || RowTypes.oid(existing) == 0
        || !hasSameFields(oid, RowTypes.oid(existing))) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "a column has the row type of %s, which the cluster lacks or defines differently: restore both"
              .formatted(named(relation.schema(), relation.name())));
    }
    existingIds.put(oid, RowTypes.oid(existing));
    existingIds.put(relation.id(), existing.id());
  }

  /// Rows store the numbers of their fields.
  private boolean hasSameFields(int inBackup, int inCluster) {
    List<TypeDetails.Field> old = saved.type(inBackup).fields();
    List<TypeDetails.Field> now = target.type(inCluster).fields();
    return target.type(inCluster).isComposite()
        && old.size() == now.size()
        && IntStream.range(0, old.size())
            .allMatch(i ->
                old.get(i).number() == now.get(i).number()
                    && old.get(i).name().equals(now.get(i).name())
                    && old.get(i).modifier() == now.get(i).modifier()
                    && isSameType(old.get(i).type(), now.get(i).type()));
  }

  private boolean isSameType(SqlType inBackup, SqlType inCluster) {
    return new Renumbering(existingIds, Map.of()).id(inBackup.declaredOid())
            == inCluster.declaredOid()
        && inBackup.collatesLike(inCluster);
  }

  private void range(RangeDescriptor range) {
    type(range.subtype());
    var multirange = Objects.requireNonNull(saved.definitionOf(range.multirangeId()));
    UserDefinedType existing = existingOrSelect(range);
    if (existing != null) {
      replace(
          range,
          existing,
          existing instanceof RangeDescriptor
              && isSameType(
                  RangeType.of(saved.type(range.id())).subtype(),
                  RangeType.of(target.type(existing.id())).subtype()));
      return;
    }
    schema(multirange.schema());
    requireFree(multirange.schema(), multirange.name());
    selected.put(multirange.id(), multirange);
    String name = named(range.schema(), range.name());
    selectReferencedBy(range, name);
    if (saved.find(range.difference()) instanceof FunctionDescriptor difference) {
      function(name, difference);
    }
  }

  /// Uses the cluster's type, and the objects whose ids follow its id, instead of the backup's.
  private void replace(UserDefinedType type, UserDefinedType existing, boolean same) {
    if (!same) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "the type %s is defined differently in the cluster than in the backup: rename it first"
              .formatted(named(type.schema(), type.name())));
    }
    ids(type).forEach(id -> existingIds.put(id, id - type.id() + existing.id()));
  }

  private void type(EnumDescriptor enumType) {
    schema(enumType.schema());
    Integer schema = existingIds.get(enumType.schema());
    if (schema == null
        || !(target.userType(schema, enumType.name()) instanceof EnumDescriptor existing)) {
      requireFree(enumType.schema(), enumType.name());
      selected.put(enumType.id(), enumType);
      return;
    }
    // Rows store the sort positions of enum labels, not their texts.
    if (!places(existing).entrySet().containsAll(places(enumType).entrySet())) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "the type %s has other values in the cluster than in the backup: rename it first"
              .formatted(named(enumType.schema(), enumType.name())));
    }
    existingIds.put(enumType.id(), existing.id());
    existingIds.put(enumType.arrayId(), existing.arrayId());
  }

  /// The cluster's domain of that name is used if it has the same definition.
  private void domain(int id) {
    if (!(saved.find(id) instanceof DomainDescriptor domain) || selected.containsKey(id)) {
      return;
    }
    schema(domain.schema());
    Integer schema = existingIds.get(domain.schema());
    if (schema == null
        || !(target.userType(schema, domain.name()) instanceof DomainDescriptor existing)) {
      requireFree(domain.schema(), domain.name());
      selected.put(id, domain);
      type(domain.type());
      sequences(domain.defaultText());
      selectReferencedBy(domain, named(domain.schema(), domain.name()));
      return;
    }
    type(domain.type());
    boolean same =
        existing.type() == new Renumbering(existingIds, Map.of()).id(domain.type())
            && existing.modifier() == domain.modifier()
            && existing.notNull() == domain.notNull()
            && Collation.sameOrder(existing.collation(), domain.collation())
            && conditions(existing).equals(conditions(domain));
    if (!same) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          ("the domain %s is defined differently in the cluster than in the backup: rename "
                  + "it first")
              .formatted(named(domain.schema(), domain.name())));
    }
    existingIds.put(id, existing.id());
  }

  private static Set<String> conditions(DomainDescriptor domain) {
    return domain.checks().stream().map(CheckDescriptor::condition).collect(Collectors.toSet());
  }

  private static Map<Double, String> places(EnumDescriptor enumType) {
    Map<Double, String> places = new HashMap<>();
    enumType.labels().forEach(label -> places.put(label.place(), label.text()));
    return places;
  }

  /// A sequence that a restored table owns is restored with it. For any other, the cluster's
  /// sequence of that name is used if it exists.
  private void sequence(int id) {
    if (!(saved.find(id) instanceof SequenceDescriptor sequence)) {
      throw new SqlError(SqlState.UNDEFINED_TABLE, "the backup lacks the sequence " + id);
    }
    schema(sequence.schema());
    Integer schema = existingIds.get(sequence.schema());
    boolean owned = selected.containsKey(sequence.ownerTable());
    if (!owned
        && schema != null
        && target.relation(schema, sequence.name()) instanceof SequenceDescriptor existing) {
      existingIds.put(id, existing.id());
      return;
    }
    requireFree(sequence.schema(), sequence.name());
    selected.put(id, owned ? sequence : sequence.ownedBy(0, 0));
  }

  /// Returns a table whose foreign keys reference the tables that will exist after the restore.
  private TableDescriptor withResolvedForeignKeys(TableDescriptor table) {
    return table.withForeignKeys(
        table.foreignKeys().stream()
            .map(key -> selected.containsKey(key.table()) ? key : resolveForeignKey(table, key))
            .toList());
  }

  /// Points a foreign key at a table in the cluster. The key is `NOT VALID`, because that table's
  /// rows have not been checked.
  private ForeignKeyDescriptor resolveForeignKey(TableDescriptor table, ForeignKeyDescriptor key) {
    TableDescriptor before = saved.table(key.table());
    SchemaDescriptor schema = target.schema(saved.schemaName(before.schema()));
    Relation existing = schema == null ? null : target.relation(schema.id(), before.name());
    if (!(existing instanceof TableDescriptor existingTable)) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "%s refers to %s, which the cluster does not have: restore both"
              .formatted(
                  named(table.schema(), table.name()), named(before.schema(), before.name())));
    }
    List<Integer> columns = new ArrayList<>();
    for (int id : key.referenced()) {
      ColumnDescriptor old = before.columnById(id);
      ColumnDescriptor column = existingTable.column(old.name());
      if (column != null
          && existingIds.getOrDefault(old.type(), old.type()) == column.type()
          && Types.TEXT.collated(old.collation()).equatesLike(column.sqlType())) {
        columns.add(column.id());
      }
    }
    IndexDescriptor index =
        existingTable.indexes().stream()
            .filter(i ->
                i.alwaysUnique()
                    && i.isPublic()
                    && i.predicate() == null
                    && i.equatesLikeColumns(existingTable))
            .filter(i -> columns.size() == key.referenced().size())
            .filter(i -> i.columns().size() == columns.size() && i.columns().containsAll(columns))
            .findFirst()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.INVALID_FOREIGN_KEY,
                    "%s refers to columns of %s that are not a key of it in the cluster"
                        .formatted(
                            named(table.schema(), table.name()),
                            named(before.schema(), before.name()))));
    existingIds.put(before.id(), existingTable.id());
    return new ForeignKeyDescriptor(
        key.id(),
        key.name(),
        key.columns(),
        key.table(),
        columns,
        index.number(),
        key.matchFull(),
        key.onUpdate(),
        key.onDelete(),
        key.setColumns(),
        key.deferrable(),
        key.initiallyDeferred(),
        false,
        key.childDisabled(),
        key.parentDisabled());
  }

  /// Returns the objects to restore, with their ids from the backup.
  List<Descriptor> selected() {
    return List.copyOf(selected.values());
  }

  /// Returns the ids of equivalent objects that the cluster already has, by the id in the backup.
  Map<Integer, Integer> existingIds() {
    return existingIds;
  }

  /// Returns all ids of an object and its parts.
  static List<Integer> ids(Descriptor object) {
    List<Integer> ids = new ArrayList<>(List.of(object.id()));
    if (object instanceof EnumDescriptor enumType) {
      ids.add(enumType.arrayId());
      ids.addAll(enumType.labels().stream().map(Label::id).toList());
    }
    if (object instanceof PublicationDescriptor publication) {
      publication.schemas().forEach(each -> ids.add(each.id()));
    }
    if (object instanceof CompositeDescriptor composite) {
      ids.addAll(List.of(composite.arrayId(), composite.relationId()));
    }
    if (object instanceof RangeDescriptor range) {
      IntStream.range(1, RangeDescriptor.IDS).forEach(offset -> ids.add(range.id() + offset));
    }
    if (object instanceof DomainDescriptor domain) {
      ids.addAll(domain.checks().stream().map(CheckDescriptor::id).toList());
    }
    if (object instanceof Relation relation) {
      ids.addAll(relation.triggers().stream().map(TriggerDescriptor::id).toList());
    }
    if (object instanceof TableDescriptor table) {
      ids.addAll(table.indexes().stream().map(IndexDescriptor::id).toList());
      ids.addAll(table.checks().stream().map(CheckDescriptor::id).toList());
      ids.addAll(table.security().policies().stream().map(Policy::id).toList());
      table.replication().memberships().forEach(each -> ids.add(each.id()));
      ids.addAll(table.foreignKeys().stream().map(ForeignKeyDescriptor::id).toList());
    }
    return ids;
  }
}
