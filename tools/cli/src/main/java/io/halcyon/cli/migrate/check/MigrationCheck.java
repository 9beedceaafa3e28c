package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.ShellWord;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.replication.Phase;
import io.halcyon.cli.migrate.replication.StepListener;
import io.halcyon.cli.migrate.replication.StoredState;
import io.halcyon.cli.migrate.replication.Subscription;
import io.halcyon.cli.migrate.schema.DatabaseLocale;
import io.halcyon.cli.migrate.schema.Roles;
import io.halcyon.cli.migrate.schema.SchemaChoices;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.cli.migrate.schema.ServerDefaults;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Everything that stands in the way of a migration.
///
/// @param plan the objects to create, without those that Halcyon refuses; it is complete only if no
///   finding blocks
public record MigrationCheck(List<Finding> findings, SchemaPlan plan) {
  private static final int SOURCE_VERSION_MIN = 130_000;

  public boolean blocks() {
    return Lists.any(findings, Finding::blocking);
  }

  public static MigrationCheck run(
      Addresses addresses,
      SchemaChoices chosen,
      TrialCluster.Factory trials,
      StepListener listener) {
    List<Finding> findings = new ArrayList<>();
    SchemaPlan plan = new SchemaPlan(List.of(), List.of(), List.of());
    try (Database source = Database.open(addresses.source())) {
      if (source.row("show server_version_num").number(0) < SOURCE_VERSION_MIN) {
        throw new MigrationException("the source must be PostgreSQL 13 or later");
      }
      StoredState state = new StoredState(source);
      if (state.exists() && state.phase() != Phase.PREPARING) {
        throw new MigrationException(
            "%s has a migration already; see halcyon migrate status".formatted(source.address()));
      }
      listener.step("checking the servers and the tables");
      SourcePrivileges privileges = SourcePrivileges.check(source, chosen.excluded());
      findings.addAll(privileges.findings());
      SchemaChoices choices = chosen.without(privileges.inaccessible());
      findings.addAll(ServerChecks.run(source, choices.excluded()));
      DatabaseLocale locale = DatabaseLocale.of(source);
      Set<String> roles = checkTarget(addresses, source, privileges.mayReplicate(), findings);
      List<Table> tables = Table.all(source, choices.excluded());
      findings.addAll(TableChecks.run(source, tables, choices));
      StoredExpressions expressions = StoredExpressions.read(source, tables, choices.excluded());
      List<Finding> differences = new ArrayList<>(LocaleChecks.run(source, tables, expressions));
      differences.addAll(EncodingChecks.run(source, expressions));
      differences.addAll(ServerChecks.acceptable(source, roles));
      differences.addAll(ExtensionSettingChecks.run(source));
      differences.addAll(TableChecks.acceptable(tables));
      differences.addAll(SearchPathCheck.run(source, expressions));
      String name = addresses.target().database();
      try {
        ServerDefaults defaults = ServerDefaults.read(source, choices.pgDump());
        defaults.hidden().forEach(setting -> differences.add(hidden(source, setting)));
        SchemaPlan whole = SchemaPlan.read(source, name, roles, defaults, choices);
        plan = whole.without(whole.namedIn(choices.excluded()));
        listener.step("trying %d objects in a temporary cluster".formatted(plan.all().size()));
        SchemaTrial trial = new SchemaTrial(source, tables, choices.excluded());
        plan = plan.without(trial.run(plan, name, locale, roles, trials));
        findings.addAll(trial.findings());
        differences.addAll(trial.differences());
        findings.addAll(unusedExclusions(source, choices.excluded(), whole, differences));
      } catch (MigrationException e) {
        findings.add(
            Finding.error(
                "schema", e.reason(), "Resolve this and check again; the schema was not tried."));
      }
      findings.addAll(
          Lists.filter(differences, each -> !choices.excluded().contains(each.object())));
    }
    findings.sort(Comparator.comparing(finding -> !finding.blocking()));
    return new MigrationCheck(findings, plan);
  }

  private static Finding hidden(Database source, String setting) {
    String object = "the server's " + setting;
    String problem =
        "role %s has its own value, so the server's cannot be read and is not copied"
            .formatted(source.address().user());
    String remedy = "Give the database the value that applications need with ALTER DATABASE … SET";
    return ServerDefaults.changesValues(setting)
        ? Finding.acceptable(object, problem, remedy)
        : Finding.warning(object, problem, remedy + ".");
  }

  private static List<Finding> unusedExclusions(
      Database source, Set<String> excluded, SchemaPlan whole, List<Finding> differences) {
    Set<String> unused = new TreeSet<>(excluded);
    unused.remove("large objects");
    whole.all().forEach(object -> unused.remove(object.label()));
    differences.forEach(finding -> unused.remove(finding.object()));
    // The dump lacks the excluded schemas and relations.
    source
        .texts(
            "select nspname::text from pg_namespace union all select nspname || '.' || relname"
                + " from pg_class c join pg_namespace n on n.oid = relnamespace")
        .forEach(unused::remove);
    return unused.stream()
        .map(name ->
            Finding.warning(
                "--exclude " + ShellWord.of(name),
                "nothing that would be copied has this name",
                "Write the name as the check prints it, such as SCHEMA.TABLE."))
        .toList();
  }

  /// Returns the roles that Halcyon has.
  private static Set<String> checkTarget(
      Addresses addresses, Database source, boolean mayReplicate, List<Finding> findings) {
    Address address = addresses.target();
    try (Database cluster = Database.openDefault(address)) {
      Set<String> roles = Roles.names(cluster);
      for (String role : new TreeSet<>(Roles.names(source))) {
        if (roles.contains(role) && !role.startsWith("pg_")) {
          findings.add(
              Finding.warning(
                  "role " + role,
                  "Halcyon has it already, so its password and attributes are not copied",
                  "Make sure that it is the same user."));
        }
      }
      if (!cluster.isSuperuser()) {
        findings.add(
            Finding.error(
                "role " + address.user(),
                "it is not a superuser of Halcyon, as a subscription requires",
                "Name a superuser in --target, and check again."));
        return roles;
      }
      try {
        if (mayReplicate) {
          new Subscription(cluster, "halcyon_migration_check")
              .tryConnection(addresses.sourceFromTarget());
        }
      } catch (MigrationException e) {
        findings.add(
            Finding.error(
                "target",
                e.reason(),
                "Admit the routers in pg_hba.conf, and finalize any upgrade of the cluster."));
      }
      if (address.database().equals("postgres")) {
        findings.add(
            Finding.error(
                "database postgres",
                "in Halcyon this name stands for the default database",
                "Name another database in --target."));
      } else if (cluster.hasRows(
          "select 1 from pg_database where datname = " + Sql.literal(address.database()))) {
        checkExisting(address, source, findings);
      }
      return roles;
    } catch (MigrationException e) {
      // The schema can be tried without a cluster.
      findings.add(
          Finding.error(
              "target", String.valueOf(e.getMessage()), "Start the cluster, or correct --target."));
      return Set.of("halcyon");
    }
  }

  private static void checkExisting(Address address, Database source, List<Finding> findings) {
    DatabaseLocale locale = DatabaseLocale.of(source);
    try (Database target = Database.open(address)) {
      String object = "database " + address.database();
      String remedy = "Drop it in Halcyon, or name a new database in --target.";
      if (new StoredState(target).exists() || !Table.all(target, Set.of()).isEmpty()) {
        findings.add(Finding.error(object, "the target is not empty", remedy));
      }
      String ascii =
          "select 1 from pg_database where datname = current_database() and datctype in ('C', 'POSIX')";
      if (target.hasRows(ascii) && !source.hasRows(ascii)) {
        findings.add(Finding.error(object, "its LC_CTYPE is C, unlike the source's", remedy));
      } else if (!DatabaseLocale.of(target).equals(locale)) {
        findings.add(
            Finding.error(object, "its collation is not the source's, " + locale.name(), remedy));
      }
    }
  }
}
