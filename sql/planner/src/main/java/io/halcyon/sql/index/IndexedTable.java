package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import java.util.ArrayList;
import java.util.List;

/// One version of a table with its index and partition key expressions bound. Together with
/// statistics, it is all that the planner needs to enumerate access paths. Immutable.
///
/// @param indexes all indexes, the primary one first
/// @param partitionKey the parts of the partition key; empty unless the table is partitioned
public record IndexedTable(
    TableDescriptor table, List<IndexLayout> indexes, List<BoundExpression> partitionKey) {
  public IndexedTable {
    indexes = List.copyOf(indexes);
    partitionKey = List.copyOf(partitionKey);
  }

  /// Binds the expressions that a descriptor stores as text.
  ///
  /// @param expressions binds expressions over the table's columns
  public static IndexedTable bind(
      TableDescriptor table, RowCodec codec, RowExpressions expressions) {
    return new IndexedTable(
        table,
        Lists.map(
            table.indexes(), index -> bind(new EntryLayout(table, index, codec), expressions)),
        bindPartitionKey(table, expressions));
  }

  private static IndexLayout bind(EntryLayout entries, RowExpressions expressions) {
    List<BoundExpression> parts = new ArrayList<>();
    for (IndexDescriptor.Part part : entries.index().parts()) {
      String text = part.expression();
      if (text != null) {
        parts.add(expressions.bind(parse(text)));
      }
    }
    String predicate = entries.index().predicate();
    return new IndexLayout(
        entries,
        List.copyOf(parts),
        predicate == null ? null : expressions.condition(parse(predicate)));
  }

  private static List<BoundExpression> bindPartitionKey(
      TableDescriptor table, RowExpressions expressions) {
    return table.partitionKey() == null
        ? List.of()
        : Lists.map(
            table.partitionKey().parts(),
            part ->
                expressions.bind(
                    parse(
                        part.expression() == null
                            ? QuotedName.of(table.columnById(part.column()).name())
                            : part.expression())));
  }

  private static Expression parse(String text) {
    return new Parser(ParserConfig.DEFAULT).expression(text);
  }

  /// Returns the primary index, whose entries are the rows.
  public IndexLayout primary() {
    return indexes.getFirst();
  }

  public IndexLayout indexNumbered(int number) {
    for (IndexLayout index : indexes) {
      if (index.index().number() == number) {
        return index;
      }
    }
    throw new IllegalArgumentException("no index " + number + " of table " + table.name());
  }

  /// Returns the index whose entries a path through the given index finally scans. For an inverted
  /// index that is the primary index.
  public IndexLayout scannedIndex(int number) {
    IndexLayout index = indexNumbered(number);
    return index.index().inverted() ? primary() : index;
  }
}
