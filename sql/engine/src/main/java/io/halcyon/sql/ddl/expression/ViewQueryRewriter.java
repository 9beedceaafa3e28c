package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Generates candidate rewrites of a view's query after a column of a referenced relation changes.
/// {@link DependentViews} determines whether a candidate preserves the meaning.
public record ViewQueryRewriter(Relation view, int relation) {
  /// Returns the candidates for a column rename, simplest first. The last one aliases the columns
  /// to their old names, and so suits any query.
  ///
  /// @param names the relation's column names before the rename
  public Stream<String> renaming(List<String> names, String name, String newName) {
    Set<List<String>> written = new LinkedHashSet<>();
    var _ =
        print(
            new Spelling() {
              @Override
              public List<String> column(List<String> parts) {
                if (!parts.isEmpty() && parts.getLast().equals(name)) {
                  written.add(parts);
                }
                return parts;
              }
            });
    List<String> former = names.subList(0, names.indexOf(name) + 1);
    return Stream.of(
            Stream.of(String.valueOf(view.query())),
            Stream.concat(Stream.of(written), written.stream().map(Set::of))
                .map(chosen -> renaming(chosen, name, newName)),
            Stream.of(
                rewriteColumnAliases(known ->
                    Stream.concat(known.stream(), former.stream().skip(known.size())).toList())))
        .flatMap(texts -> texts);
  }

  private String renaming(Set<List<String>> chosen, String name, String newName) {
    return print(
        new Spelling() {
          @Override
          public List<String> column(List<String> parts) {
            return chosen.contains(parts)
                ? Stream.concat(parts.stream().limit(parts.size() - 1L), Stream.of(newName))
                    .toList()
                : parts;
          }

          @Override
          public @Nullable String label(Query.Item item) {
            return item.label() == null && ColumnNames.of(item).equals(name) ? name : item.label();
          }
        });
  }

  /// Returns the query text after a column is dropped. Column alias lists are positional, so they
  /// lose that position.
  public String withoutColumn(int place) {
    return rewriteColumnAliases(known ->
        IntStream.range(0, known.size()).filter(i -> i != place).mapToObj(known::get).toList());
  }

  /// Returns the query text with `change` applied to the column alias list of each reference to the
  /// relation.
  private String rewriteColumnAliases(UnaryOperator<List<String>> change) {
    return print(
        new Spelling() {
          @Override
          public TableRef table(TableRef.Relation table) {
            Relation.Found found = view.names().get(Relation.written(table.name().parts()));
            TableRef.Alias known =
                Objects.requireNonNullElse(
                    table.alias(), new TableRef.Alias(table.name().last(), List.of(), List.of()));
            List<String> columns = change.apply(known.columns());
            return found == null || found.id() != relation || columns.equals(known.columns())
                ? table
                : new TableRef.Relation(
                    table.at(),
                    table.name(),
                    table.only(),
                    new TableRef.Alias(known.name(), columns, List.of()),
                    table.sample());
          }
        });
  }

  private String print(Spelling spelling) {
    return Printer.print(Parser.parse(String.valueOf(view.query())).getFirst(), spelling);
  }
}
