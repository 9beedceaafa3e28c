package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.storage.LocalOption;
import io.halcyon.sql.ddl.storage.StorageHints;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Executes `ALTER INDEX` with statistics targets and storage parameters. Like {@link
/// StorageHints}, they are validated and have no effect.
public record IndexHints(CatalogEditor editor) {
  /// Executes the statement if it only sets hints on an existing index. Returns whether it did.
  public boolean accept(TableStatement.AlterTable alter) {
    List<String> name = alter.name().parts();
    boolean mayBeIndex =
        alter.kind() == ObjectKind.INDEX
            || (alter.kind() == ObjectKind.TABLE && editor.view().find(name) == null);
    if (!mayBeIndex || !alter.actions().stream().allMatch(IndexHints::isHint)) {
      return false;
    }
    TableDescriptor table = editor.view().tableOfIndex(name);
    if (table == null) {
      if (!alter.ifExists() && editor.view().relation(name) == null) {
        throw DdlErrors.undefinedRelation(alter.name());
      }
      return false;
    }
    PrivilegeChecker.of(editor.snapshot(), editor.session()).requireOwner(table.id());
    IndexDescriptor index = Objects.requireNonNull(table.index(name.getLast()));
    for (AlterAction action : alter.actions()) {
      if (action instanceof AlterAction.NumberedStatistics statistics) {
        statistics(table, index, statistics);
      } else if (action instanceof AlterAction.Options options) {
        parameters(index, options);
      }
    }
    return true;
  }

  private void parameters(IndexDescriptor index, AlterAction.Options action) {
    for (Option option : action.options()) {
      if (LocalOption.is(option) || index.vector() != null) {
        throw SqlError.unsupported(
            "storage parameter \"%s\"".formatted(option.name()), option.at());
      }
    }
    if (action.reset()) {
      new StorageHints(editor).reset(action.options());
      return;
    }
    // The declared access method is not always stored, so the parameters of any method that yields
    // such an index are accepted.
    Stream<AccessMethod> methods =
        index.inverted()
            ? Stream.of(AccessMethod.GIN, AccessMethod.GIST)
            : Stream.of(AccessMethod.BTREE, AccessMethod.BRIN, AccessMethod.GIST);
    new StorageHints(editor)
        .set(action.options(), methods.flatMap(each -> each.parameters().stream()).toList());
  }

  private static boolean isHint(AlterAction action) {
    return action instanceof AlterAction.NumberedStatistics
        || action instanceof AlterAction.Options;
  }

  private void statistics(
      TableDescriptor table, IndexDescriptor index, AlterAction.NumberedStatistics action) {
    new StorageHints(editor).statistics(action.target());
    List<Integer> columns = new ArrayList<>(index.writtenColumns());
    columns.addAll(index.include());
    if (action.column() < 1 || action.column() > columns.size()) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN,
          "column number %d of relation \"%s\" does not exist"
              .formatted(action.column(), index.name()));
    }
    int column = columns.get(action.column() - 1);
    if (column != 0) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "cannot alter statistics on non-expression column \"%s\" of index \"%s\""
                  .formatted(table.columnById(column).name(), index.name()))
          .withHint("Alter statistics on table column instead.");
    }
  }
}
