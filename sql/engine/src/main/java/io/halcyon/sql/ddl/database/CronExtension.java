package io.halcyon.sql.ddl.database;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.parser.Scripts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/// Creates, protects and drops the {@linkplain CronObjects objects} of `pg_cron`. Stateless.
public final class CronExtension {
  private static final String DROP =
      """
      DROP TRIGGER IF EXISTS prepare_job ON cron.job;
      DROP TRIGGER IF EXISTS bind_job ON cron.job;
      DROP TRIGGER IF EXISTS bind_job_owner ON cron.job;
      DROP FUNCTION cron.schedule(text, text), cron.schedule(text, text, text),
        cron.schedule_in_database(text, text, text, text, text, boolean),
        cron.alter_job(bigint, text, text, text, text, boolean), cron.unschedule(bigint),
        cron.unschedule(text), cron.put_job(text, text, text, text, text, boolean),
        cron.check_job(text, text, text), cron.is_superuser(text), cron.prepare_job(),
        cron.bind_job();
      DROP TABLE cron.job, cron.job_run_details, cron.job_binding, cron.job_state;
      DROP SEQUENCE cron.jobid_seq, cron.runid_seq, cron.origin_seq;
      DROP SCHEMA cron
      """;

  private CronExtension() {}

  /// Returns the DDL that must precede a statement in its transaction: the extension's script if
  /// the statement creates the extension, and otherwise none.
  public static List<Statement> scriptFor(
      Statement statement, CatalogSnapshot catalog, SessionContext session) {
    if (!(statement instanceof ObjectStatement.CreateExtension create)
        || !create.name().equals(Extension.PG_CRON.sqlName())) {
      return List.of();
    }
    if (CronObjects.of(catalog) != null) {
      if (create.ifNotExists()) {
        return List.of();
      }
      throw new SqlError(SqlState.DUPLICATE_OBJECT, "extension \"pg_cron\" already exists");
    }
    if (!PrivilegeChecker.of(catalog, session).isSuperuser()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to create extension \"pg_cron\"")
          .withHint("Must be superuser to create this extension.");
    }
    if (catalog.schema(CronObjects.SCHEMA) != null) {
      throw new SqlError(SqlState.DUPLICATE_SCHEMA, "schema \"cron\" already exists")
          .withHint("The extension creates that schema. Rename or drop the existing one.");
    }
    try (InputStream script = CronExtension.class.getResourceAsStream("pg_cron.sql")) {
      byte[] text = Objects.requireNonNull(script).readAllBytes();
      return Scripts.parse(new String(text, StandardCharsets.UTF_8)).statements();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Records the extension, after its script has run.
  static void record(CatalogEditor editor) {
    if (CronObjects.of(editor.snapshot()) != null) {
      editor.notice("extension \"pg_cron\" already exists, skipping");
      return;
    }
    SchemaDescriptor schema = Objects.requireNonNull(editor.snapshot().schema(CronObjects.SCHEMA));
    editor.transaction().edit().put(schema.withExtensions(List.of(Extension.PG_CRON.sqlName())));
  }

  static void drop(CatalogEditor editor, ObjectStatement.Drop drop) {
    CronObjects objects = CronObjects.of(editor.snapshot());
    if (objects == null) {
      editor.skipOrThrow(
          drop.ifExists(),
          new SqlError(SqlState.UNDEFINED_OBJECT, "extension \"pg_cron\" does not exist"));
      return;
    }
    PrivilegeChecker.of(editor.snapshot(), editor.session()).requireOwner(objects.schema().id());
    try {
      Scripts.parse(drop.cascade() ? "DROP SCHEMA cron CASCADE" : DROP)
          .statements()
          .forEach(editor::runSubcommand);
    } catch (SqlError e) {
      throw e.withoutPosition();
    }
  }

  /// Refuses DDL that has dropped, renamed or moved a member, and has left the extension.
  public static void requireIntact(CatalogSnapshot before, CatalogSnapshot after) {
    CronObjects old = CronObjects.of(before);
    if (old == null || !(after.find(old.schema().id()) instanceof SchemaDescriptor schema)) {
      return;
    }
    if (!schema.name().equals(CronObjects.SCHEMA)) {
      throw required("schema cron");
    }
    List<Integer> left = Lists.map(new CronObjects(after, schema).members(), Descriptor::id);
    for (Descriptor member : old.members()) {
      if (!left.contains(member.id())) {
        String kind =
            switch (member) {
              case FunctionDescriptor _ -> "function";
              case TableDescriptor _ -> "table";
              default -> "sequence";
            };
        throw required(kind + " cron." + member.name());
      }
    }
  }

  private static SqlError required(String member) {
    return new SqlError(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            "cannot drop or rename %s because extension pg_cron requires it".formatted(member))
        .withHint("You can drop extension pg_cron instead.");
  }
}
