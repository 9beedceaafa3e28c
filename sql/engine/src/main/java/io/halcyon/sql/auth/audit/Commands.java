package io.halcyon.sql.auth.audit;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TransactionStatement;
import io.halcyon.sql.ast.UnsupportedStatement;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.auth.audit.Command.Policy;
import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.settings.AuditSettings;
import io.halcyon.sql.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Classifies statements. No switch over statements has a default, so a new kind does not compile
/// until it is classified.
///
/// @param view qualifies the names of existing relations; null to leave them as written
record Commands(Settings settings, @Nullable CatalogView view) {
  private static final Set<ObjectKind> RELATIONS =
      Set.of(ObjectKind.TABLE, ObjectKind.VIEW, ObjectKind.MATERIALIZED_VIEW, ObjectKind.SEQUENCE);

  Command of(Statement statement) {
    return switch (statement) {
      case TransactionStatement control -> misc(tag(control));
      case SessionStatement session -> of(session);
      case Query _ -> new Command(AuditClass.READ, "SELECT", "", Policy.ACCESSES);
      case DataStatement data -> of(data);
      case TableStatement table -> of(table);
      case ObjectStatement object -> of(object);
      case RoleStatement role -> of(role);
      case RoutineStatement routine -> of(routine);
      case SubscriptionStatement subscription ->
          ddl(
              subscription instanceof SubscriptionStatement.Create
                  ? "CREATE SUBSCRIPTION"
                  : "ALTER SUBSCRIPTION",
              QuotedName.of(subscription.name()));
      case MaintenanceStatement maintenance -> of(maintenance);
      case UnsupportedStatement unsupported -> misc(unsupported.command());
    };
  }

  private static String tag(TransactionStatement statement) {
    return switch (statement) {
      case TransactionStatement.Begin _ -> "BEGIN";
      case TransactionStatement.Commit _ -> "COMMIT";
      case TransactionStatement.Rollback _, TransactionStatement.RollbackTo _ -> "ROLLBACK";
      case TransactionStatement.Savepoint _ -> "SAVEPOINT";
      case TransactionStatement.Release _ -> "RELEASE";
      case TransactionStatement.TwoPhase twoPhase -> twoPhase.step();
      case TransactionStatement.SetModes _, TransactionStatement.SetSnapshot _ -> "SET TRANSACTION";
    };
  }

  private Command of(SessionStatement statement) {
    return switch (statement) {
      case SessionStatement.Set set -> ofSetting("SET", set.name(), set.values());
      case SessionStatement.SetFromCurrent set -> ofSetting("SET", set.name(), List.of());
      case SessionStatement.Reset(_, String name) when name != null ->
          ofSetting("RESET", name, List.of());
      case SessionStatement.Reset _ ->
          hasChangedAuditing()
              ? transactional(AuditClass.SETTING, "RESET", "ALL")
              : new Command(AuditClass.MISC, "RESET", "ALL", Policy.MISC_SET);
      case SessionStatement.AlterSystem alter ->
          new Command(
              AuditClass.SETTING,
              alter.values().isEmpty() ? "ALTER SYSTEM RESET" : "ALTER SYSTEM SET",
              Objects.requireNonNullElse(alter.name(), "ALL"),
              Policy.IMMEDIATE);
      case SessionStatement.Discard(_, String what)
          when what.equals("ALL") && (hasChangedRole() || hasChangedAuditing()) ->
          new Command(
              hasChangedRole() ? AuditClass.ROLE : AuditClass.SETTING,
              "DISCARD ALL",
              "",
              Policy.IMMEDIATE);
      case SessionStatement.Discard(_, String what) -> misc("DISCARD " + what);
      case SessionStatement.Show _ -> misc("SHOW");
      case SessionStatement.SetConstraints _ -> misc("SET CONSTRAINTS");
      case SessionStatement.Prepare _ -> misc("PREPARE");
      case SessionStatement.Execute _ -> misc("EXECUTE");
      case SessionStatement.Deallocate _ -> misc("DEALLOCATE");
      case SessionStatement.DeclareCursor _ -> misc("DECLARE CURSOR");
      case SessionStatement.Fetch fetch -> misc(fetch.move() ? "MOVE" : "FETCH");
      case SessionStatement.CloseCursor _ -> misc("CLOSE CURSOR");
      case SessionStatement.Listen _ -> misc("LISTEN");
      case SessionStatement.Unlisten _ -> misc("UNLISTEN");
      case SessionStatement.Notify _ -> misc("NOTIFY");
    };
  }

  /// Connection pools reset the role after every use, so a reset without effect is like any other.
  private Command ofSetting(String tag, String name, List<Option.Value> values) {
    if (SetRole.isIdentity(name) && (!values.isEmpty() || hasChangedRole())) {
      String what = name.equalsIgnoreCase(SetRole.SETTING) ? " ROLE" : " SESSION AUTHORIZATION";
      return transactional(AuditClass.ROLE, tag + what, AuditText.ofSetting(name, values));
    }
    return AuditSettings.isName(name)
        ? transactional(AuditClass.SETTING, tag, name)
        : new Command(AuditClass.MISC, tag, name, Policy.MISC_SET);
  }

  private boolean hasChangedRole() {
    return isChanged(SetRole.SETTING) || isChanged(SetRole.AUTHORIZATION);
  }

  private boolean hasChangedAuditing() {
    return isChanged(AuditSettings.LOG) || isChanged(AuditSettings.ROLE);
  }

  private boolean isChanged(String name) {
    String value = settings.find(name);
    return value != null && !value.equals(settings.initial(name));
  }

  private Command of(DataStatement statement) {
    return switch (statement) {
      case DataStatement.Insert insert -> write("INSERT", insert.table());
      case DataStatement.Update update -> write("UPDATE", update.table().name());
      case DataStatement.Delete delete -> write("DELETE", delete.table().name());
      case DataStatement.Merge merge -> write("MERGE", merge.table().name());
      case DataStatement.Copy copy ->
          new Command(
              copy.from() ? AuditClass.WRITE : AuditClass.READ,
              "COPY",
              copy.table() == null ? "" : relation(copy.table()),
              Policy.ACCESSES);
      case DataStatement.Truncate truncate ->
          transactional(AuditClass.WRITE, "TRUNCATE TABLE", relations(truncate.tables()));
      case DataStatement.Lock lock ->
          new Command(AuditClass.MISC, "LOCK TABLE", relations(lock.tables()), Policy.MISC);
    };
  }

  private Command of(TableStatement statement) {
    return switch (statement) {
      case TableStatement.CreateTable create -> ddl("CREATE TABLE", written(create.name()));
      case TableStatement.CreateTableAs create ->
          ddl(
              create.materializedView() ? "CREATE MATERIALIZED VIEW" : "CREATE TABLE AS",
              written(create.name()));
      case TableStatement.AlterTable alter ->
          transactional(
              Lists.any(alter.actions(), AlterAction.SetOwner.class::isInstance)
                  ? AuditClass.ROLE
                  : AuditClass.DDL,
              "ALTER " + alter.kind().words(),
              named(alter.kind(), alter.name()));
      case TableStatement.CreateIndex create ->
          ddl("CREATE INDEX", relation(create.table().name()));
      case TableStatement.CreateView create -> ddl("CREATE VIEW", written(create.name()));
      case TableStatement.RefreshView refresh ->
          ddl("REFRESH MATERIALIZED VIEW", relation(refresh.name()));
      case TableStatement.CreateSequence create -> ddl("CREATE SEQUENCE", written(create.name()));
      case TableStatement.AlterSequence alter -> ddl("ALTER SEQUENCE", relation(alter.name()));
    };
  }

  private Command of(ObjectStatement statement) {
    return switch (statement) {
      case ObjectStatement.CreateSchema create ->
          ddl("CREATE SCHEMA", create.name() == null ? "" : QuotedName.of(create.name()));
      case ObjectStatement.CreateDatabase create -> ofName("CREATE DATABASE", create.name());
      case ObjectStatement.AlterDatabase alter -> ofName("ALTER DATABASE", alter.name());
      case ObjectStatement.DropDatabase drop -> ofName("DROP DATABASE", drop.name());
      case ObjectStatement.CreateTablespace create -> ofName("CREATE TABLESPACE", create.name());
      case ObjectStatement.AlterTablespace alter -> ofName("ALTER TABLESPACE", alter.name());
      case ObjectStatement.CreatePublication create -> ofName("CREATE PUBLICATION", create.name());
      case ObjectStatement.AlterPublication alter -> ofName("ALTER PUBLICATION", alter.name());
      case ObjectStatement.CreateExtension create -> ofName("CREATE EXTENSION", create.name());
      case ObjectStatement.CreateCollation create ->
          ddl("CREATE COLLATION", written(create.name()));
      case ObjectStatement.RefreshCollation refresh -> alter(refresh.object());
      case ObjectStatement.CreateOperator create -> ddl("CREATE OPERATOR", create.name().symbol());
      case ObjectStatement.AlterOperator alter -> alter(alter.operator());
      case ObjectStatement.CreateCast create -> ddl("CREATE CAST", object(create.cast()));
      case ObjectStatement.CreateSearchObject create ->
          ddl("CREATE " + create.kind().words(), written(create.name()));
      case ObjectStatement.AlterDictionary alter ->
          ddl("ALTER TEXT SEARCH DICTIONARY", written(alter.name()));
      case ObjectStatement.AlterMapping alter ->
          ddl("ALTER TEXT SEARCH CONFIGURATION", written(alter.name()));
      case ObjectStatement.CreateType create -> ddl("CREATE TYPE", written(create.name()));
      case ObjectStatement.CreateDomain create -> ddl("CREATE DOMAIN", written(create.name()));
      case ObjectStatement.AddEnumValue add -> ddl("ALTER TYPE", written(add.name()));
      case ObjectStatement.RenameEnumValue rename -> ddl("ALTER TYPE", written(rename.name()));
      case ObjectStatement.Drop drop ->
          ddl("DROP " + drop.kind().words(), joined(drop.objects(), this::object));
      case ObjectStatement.Rename rename -> alter(rename.object());
      case ObjectStatement.SetSchema move -> alter(move.object());
      case ObjectStatement.SetOwner set ->
          role("ALTER " + set.object().kind().words(), object(set.object()));
      case ObjectStatement.Comment comment -> ddl("COMMENT", object(comment.target()));
      case ObjectStatement.SecurityLabel label -> ddl("SECURITY LABEL", object(label.target()));
    };
  }

  private Command alter(ObjectRef object) {
    return transactional(
        object.kind() == ObjectKind.ROLE ? AuditClass.ROLE : AuditClass.DDL,
        "ALTER " + object.kind().words(),
        object(object));
  }

  private Command of(RoleStatement statement) {
    return switch (statement) {
      case RoleStatement.CreateRole create -> role("CREATE ROLE", QuotedName.of(create.name()));
      case RoleStatement.AlterRole alter -> role("ALTER ROLE", role(alter.role()));
      case RoleStatement.AlterSettings(_, RoleSpec role, String database, _)
          when role == null && database != null ->
          transactional(AuditClass.SETTING, "ALTER DATABASE", QuotedName.of(database));
      case RoleStatement.AlterSettings alter ->
          transactional(
              AuditClass.SETTING, "ALTER ROLE", alter.role() == null ? "ALL" : role(alter.role()));
      case RoleStatement.DropRole drop -> role("DROP ROLE", roles(drop.roles()));
      case RoleStatement.GrantRole grant ->
          role(
              grant.grant() ? "GRANT ROLE" : "REVOKE ROLE",
              joined(grant.roles(), each -> QuotedName.of(each.name())));
      case RoleStatement.GrantPrivileges grant ->
          grant(grant.grant(), joined(grant.target().objects(), this::object));
      case RoleStatement.GrantKeys grant -> grant(grant.grant(), keys(grant.prefixes()));
      case RoleStatement.GrantDestinations grant ->
          grant(grant.grant(), joined(grant.destinations(), QuotedName::of));
      case RoleStatement.AlterDefaultPrivileges alter ->
          role("ALTER DEFAULT PRIVILEGES", joined(alter.schemas(), QuotedName::of));
      case RoleStatement.ReassignOwned reassign -> role("REASSIGN OWNED", roles(reassign.from()));
      case RoleStatement.DropOwned drop -> role("DROP OWNED", roles(drop.roles()));
    };
  }

  private Command of(RoutineStatement statement) {
    return switch (statement) {
      case RoutineStatement.CreateFunction create ->
          ddl(create.procedure() ? "CREATE PROCEDURE" : "CREATE FUNCTION", written(create.name()));
      case RoutineStatement.CreateAggregate create ->
          ddl("CREATE AGGREGATE", written(create.name()));
      case RoutineStatement.AlterFunction alter -> alter(alter.routine());
      case RoutineStatement.CreateTrigger create ->
          ddl("CREATE TRIGGER", part(create.name(), create.table()));
      case RoutineStatement.CreatePolicy create ->
          ddl("CREATE POLICY", part(create.name(), create.table()));
      case RoutineStatement.AlterPolicy alter ->
          ddl("ALTER POLICY", part(alter.name(), alter.table()));
      case RoutineStatement.CallProcedure(_, Expression call) ->
          new Command(
              AuditClass.FUNCTION,
              "CALL",
              call instanceof Expression.Call named ? written(named.function()) : "",
              Policy.FUNCTION);
      case RoutineStatement.Do _ -> new Command(AuditClass.FUNCTION, "DO", "", Policy.FUNCTION);
      case RoutineStatement.Return _ -> new Command(AuditClass.READ, "RETURN", "", Policy.ACCESSES);
    };
  }

  private Command of(MaintenanceStatement statement) {
    return switch (statement) {
      case MaintenanceStatement.Explain _ -> misc("EXPLAIN");
      case MaintenanceStatement.Vacuum vacuum ->
          new Command(
              AuditClass.MISC,
              vacuum.analyze() ? "ANALYZE" : "VACUUM",
              joined(vacuum.relations(), each -> relation(each.name())),
              Policy.MISC);
      case MaintenanceStatement.Checkpoint _ -> misc("CHECKPOINT");
      case MaintenanceStatement.Reindex reindex -> ddl("REINDEX", written(reindex.name()));
      case MaintenanceStatement.Cluster cluster ->
          ddl("CLUSTER", cluster.table() == null ? "" : relation(cluster.table()));
      case MaintenanceStatement.ControlJob control ->
          new Command(AuditClass.JOB, control.tag(), "job " + control.job(), Policy.IMMEDIATE);
      case StartJob start ->
          new Command(
              switch (start.action()) {
                case BACKUP, CONTINUOUS_BACKUP, RESTORE -> AuditClass.BACKUP;
                case FEED -> AuditClass.FEED;
              },
              start.tag(),
              sources(start),
              Policy.IMMEDIATE);
    };
  }

  private String sources(StartJob start) {
    List<String> sources = new ArrayList<>(Lists.map(start.tables(), this::relation));
    if (start.database() != null) {
      sources.add("database " + QuotedName.of(start.database()));
    }
    if (!start.prefixes().isEmpty()) {
      sources.add(keys(start.prefixes()));
    }
    return String.join(", ", sources);
  }

  private static Command transactional(AuditClass auditClass, String tag, String object) {
    return new Command(auditClass, tag, object, Policy.TRANSACTIONAL);
  }

  private static Command ddl(String tag, String object) {
    return transactional(AuditClass.DDL, tag, object);
  }

  private static Command ofName(String tag, String name) {
    return ddl(tag, QuotedName.of(name));
  }

  private static Command role(String tag, String object) {
    return transactional(AuditClass.ROLE, tag, object);
  }

  private static Command grant(boolean grant, String object) {
    return role(grant ? "GRANT" : "REVOKE", object);
  }

  private static Command misc(String tag) {
    return new Command(AuditClass.MISC, tag, "", Policy.MISC);
  }

  private Command write(String tag, QualifiedName table) {
    return new Command(AuditClass.WRITE, tag, relation(table), Policy.ACCESSES);
  }

  private String object(ObjectRef object) {
    return switch (object) {
      case ObjectRef.Named named -> named(named.kind(), named.name());
      case ObjectRef.OnTable part when !part.onDomain() -> part(part.name(), part.table());
      default -> Printer.print(object, AuditText.WITHOUT_CONSTANTS);
    };
  }

  private String named(ObjectKind kind, QualifiedName name) {
    return RELATIONS.contains(kind) ? relation(name) : written(name);
  }

  private String part(String name, QualifiedName table) {
    return QuotedName.of(name) + " on " + relation(table);
  }

  private String relations(List<TableRef.Relation> relations) {
    return joined(relations, each -> relation(each.name()));
  }

  private String relation(QualifiedName name) {
    Relation found = view == null || name.parts().size() > 1 ? null : view.find(name.parts());
    return view == null || found == null
        ? written(name)
        : QuotedName.joined(List.of(view.snapshot().schemaName(found.schema()), found.name()));
  }

  private static String written(QualifiedName name) {
    return QuotedName.joined(name.parts());
  }

  private static String keys(List<String> prefixes) {
    return "keys " + joined(prefixes, QuotedLiteral::of);
  }

  String roles(List<RoleSpec> roles) {
    return joined(roles, this::role);
  }

  private String role(RoleSpec role) {
    return switch (role.kind()) {
      case NAMED -> QuotedName.of(role.name());
      case PUBLIC -> "public";
      case CURRENT_USER, CURRENT_ROLE -> QuotedName.of(settings.parsed().securityContext().user());
      case SESSION_USER -> QuotedName.of(settings.parsed().securityContext().sessionUser());
    };
  }

  private static <T> String joined(List<T> items, Function<T, String> name) {
    return String.join(", ", Lists.map(items, name));
  }
}
