package io.halcyon.sql.schema;

import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.role.ReadingGuard;
import java.util.List;

/// `CREATE VIEW`.
record ViewMaker(Schema schema) {
  String create(TableStatement.CreateView create) {
    if (create.recursive()
        || create.checkOption() != TableStatement.CheckOption.NONE
        || !create.options().isEmpty()) {
      throw SqlError.unsupported("CREATE VIEW with options", create.at());
    }
    if (create.query().changesRows()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "views must not contain data-modifying statements in WITH");
    }
    Relation there = schema.view().find(create.name().parts());
    if (create.orReplace() && there != null && !(there instanceof ViewDescriptor)) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a view".formatted(there.name()));
    }
    ViewDescriptor replaced =
        create.orReplace() && there instanceof ViewDescriptor view ? view : null;
    SchemaDescriptor place =
        replaced == null
            ? schema.place(create.name(), create.persistence(), false)
            : (SchemaDescriptor) schema.snapshot().find(replaced.schema());
    ReadingGuard read = new ReadingGuard(schema.view(), schema.session());
    List<OutputColumn> columns = QueryBinder.bind(create.query(), read, schema.session()).columns();
    List<String> names = Schema.names(columns, create.columns());
    if (read.readsTemporary()) {
      throw SqlError.unsupported("a view of a temporary table", create.at());
    }
    if (place == null) {
      throw new IllegalStateException("no schema");
    }
    if (replaced != null) {
      new Soundness(schema).requireReplaceable(replaced, names, columns, read.relations());
    }
    schema
        .transaction()
        .edit()
        .put(
            new ViewDescriptor(
                replaced == null ? schema.newId() : replaced.id(),
                place.id(),
                create.name().last(),
                names,
                columns.stream().map(column -> column.type().declaredOid()).toList(),
                columns.stream().map(OutputColumn::modifier).toList(),
                Texts.of(create.query(), schema.view()),
                read.relations(),
                read.names(),
                null));
    return "CREATE VIEW";
  }
}
