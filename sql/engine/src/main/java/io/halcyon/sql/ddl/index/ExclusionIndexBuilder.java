package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.catalog.Exclusion;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.storage.LocalOption;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Builds the index that implements an `EXCLUDE` constraint
/// (docs/internals/sql-execution.md#constraints).
public record ExclusionIndexBuilder(CatalogEditor editor, TableDescriptor table) {

  /// Returns the constraint's index, numbered as the table's next index.
  public IndexDescriptor index(Constraint constraint, Constraint.Exclusion written, String name) {
    AccessMethod method = AccessMethod.named(written.method());
    method.refuseIf(
        !Set.of(AccessMethod.BTREE, AccessMethod.HASH, AccessMethod.GIST, AccessMethod.SPGIST)
            .contains(method),
        "exclusion constraints");
    TableStatement.CreateIndex create = asIndex(constraint, written, name);
    method.requireSupportedFeatures(create);
    LocalOption.refuseForConstraint(written.parameters());
    new TablePlacement(editor).requireOfTable(table, written.parameters(), constraint.at());
    method.requireParameters(written.parameters());
    IndexDescriptor plain =
        new CreateIndexExecutor(editor).buildDescriptor(create, IndexMethod.BTREE, table, true);
    List<IndexDescriptor.Part> parts = new ArrayList<>();
    for (IndexDescriptor.Part part : plain.parts()) {
      Constraint.ExclusionElement element = written.elements().get(parts.size());
      if (part.descending() || part.nullsFirst()) {
        throw SqlError.unsupported("an order in an exclusion constraint", element.element().at());
      }
      parts.add(
          part.excluding(
              new Exclusion(
                  operator(element, part.typeIn(table), method.sqlName()), parts.size())));
    }
    parts.sort(Comparator.comparing(IndexDescriptor.Part::operator));
    return CreateIndexExecutor.withShardKey(table, plain.withParts(parts))
        .asConstraint(constraint.attributes().mayWait(), constraint.attributes().waits());
  }

  private TableStatement.CreateIndex asIndex(
      Constraint constraint, Constraint.Exclusion written, String name) {
    return new TableStatement.CreateIndex(
        constraint.at(),
        false,
        false,
        false,
        name,
        new TableRef.Relation(
            constraint.at(),
            new QualifiedName(constraint.at(), List.of(table.name())),
            false,
            null,
            null),
        written.method(),
        Lists.map(written.elements(), Constraint.ExclusionElement::element),
        false,
        written.parameters(),
        written.where());
  }

  private static Exclusion.Operator operator(
      Constraint.ExclusionElement element, SqlType type, String method) {
    String symbol = element.operator().symbol();
    Exclusion.Operator operator = Exclusion.Operator.of(symbol).orElse(null);
    if (operator == null || (operator.isOfRanges() && !type.isRanges())) {
      throw SqlError.unsupported(
              "operator %s of type %s in an exclusion constraint".formatted(symbol, type),
              element.element().at())
          .withHint("Supported operators are = and <>, and for ranges && and -|-.");
    }
    if (operator != Exclusion.Operator.EQUAL && !method.endsWith("gist")) {
      throw new SqlError(
              SqlState.WRONG_OBJECT_TYPE,
              "operator %s is not one of access method \"%s\"".formatted(symbol, method))
          .withHint("Write EXCLUDE USING gist.");
    }
    return operator;
  }
}
