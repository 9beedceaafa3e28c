package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.migrate.schema.DatabaseLocale;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Finds what depends on a locale that Halcyon implements differently. That is an error where it
/// decides about stored rows, and a warning where only queries can notice it. Stateless.
final class LocaleChecks {
  private static final String DEFAULT_COLLATION = "100";

  /// Each collation's OID, whether it converts only ASCII letters, and whether it has an order of
  /// the C library. The catalogs' columns vary with PostgreSQL's version.
  private static final String COLLATIONS =
      """
      select oid, provider in ('b', 'c') and ctype in ('C', 'POSIX'),
        provider = 'c' and sort !~ '^(C|POSIX)([.]|$)'
      from (select oid, collprovider::text, collcollate::text,
              coalesce(collctype::text, to_jsonb(c) ->> 'colllocale')
            from pg_collation c where collprovider <> 'd'
            union all
            select 100, coalesce(j ->> 'datlocprovider', 'c'), j ->> 'datcollate',
              coalesce(j ->> 'datlocale', j ->> 'datctype')
            from pg_database d, to_jsonb(d) j where datname = current_database()
           ) collations (oid, provider, sort, ctype)
      """;

  private static final String CASE_FUNCTIONS = "lower|upper|initcap|(text|bpchar)ic.*";
  private static final String ORDER_FUNCTIONS =
      "(text_|bpchar)(lt|le|gt|ge)|(text|bpchar)_(larger|smaller)";

  /// The tables and columns whose type contains one of the types that a condition selects.
  private static final String COLUMNS_OF_TYPE =
      """
      with recursive types (oid) as (
        select oid from pg_type where %s
        union
        select t.oid from types part, pg_type t
        where part.oid in (t.typelem, t.typbasetype)
          or t.typrelid in (select attrelid from pg_attribute where atttypid = part.oid)
          or t.oid in (select rngtypid from pg_range where rngsubtype = part.oid))
      select n.nspname || '.' || c.relname || '.' || a.attname
      from pg_attribute a join pg_class c on c.oid = a.attrelid
        join pg_namespace n on n.oid = c.relnamespace
      where a.atttypid in (select oid from types) and c.oid = any (%s) and not c.relispartition
        and %s
      order by 1
      """;

  private static final String IN_UNIQUE_INDEX =
      "exists (select from pg_index where indrelid = c.oid and indisunique and attnum = any (indkey))";

  /// Those in which Halcyon reads and prints `money`.
  private static final Pattern DOLLAR_LOCALES =
      Pattern.compile("(C|POSIX|en_(US|AU|CA|NZ))(\\..*)?");

  /// The values that the sessions of both streams get.
  private static final String MONETARY_LOCALES =
      """
      select reset_val from pg_settings where name = 'lc_monetary'
      union
      select split_part(setting, '=', 2) from pg_db_role_setting, unnest(setconfig) setting
      where setting ^@ 'lc_monetary=' and setrole = 0
        and setdatabase = (select oid from pg_database where datname = current_database())
      """;

  private LocaleChecks() {}

  static List<Finding> run(Database source, List<Table> tables, StoredExpressions expressions) {
    String copied = Sql.array(Lists.map(tables, table -> "" + table.oid())) + "::oid[]";
    List<Fields> collations = source.query(COLLATIONS);
    List<Finding> findings = new ArrayList<>();
    checkCase(expressions, copied, oidsWith(collations, 1), findings);
    checkOrder(expressions, copied, oidsWith(collations, 2), findings);
    checkMoney(source, copied, findings);
    checkStems(source, copied, findings);
    return findings;
  }

  private static List<String> oidsWith(List<Fields> collations, int flag) {
    return Lists.map(Lists.filter(collations, row -> row.flag(flag)), row -> row.text(0));
  }

  private static void checkCase(
      StoredExpressions expressions, String copied, List<String> ascii, List<Finding> findings) {
    Set<String> objects = expressions.using(CASE_FUNCTIONS, ascii);
    if (ascii.contains(DEFAULT_COLLATION)) {
      objects.addAll(
          expressions
              .source()
              .texts(COLUMNS_OF_TYPE.formatted("typname = 'citext'", copied, IN_UNIQUE_INDEX)));
    }
    String problem =
        "PostgreSQL converts the case of ASCII letters only, and Halcyon of all letters";
    if (!objects.isEmpty()) {
      findings.add(
          Finding.acceptable(
              "LC_CTYPE C",
              problem + "; that changes " + Finding.list(objects),
              "Unless their text is ASCII, give them a collation such as \"und-x-icu\""));
    } else if (ascii.contains(DEFAULT_COLLATION)) {
      findings.add(
          Finding.warning(
              "LC_CTYPE C",
              problem,
              "Test the queries and functions that use lower, upper, ILIKE or regular expressions."));
    }
  }

  private static void checkOrder(
      StoredExpressions expressions, String copied, List<String> libc, List<Finding> findings) {
    Database source = expressions.source();
    Set<String> objects = expressions.using(ORDER_FUNCTIONS, libc);
    objects.addAll(
        source.texts(
            """
            select 'the partition key of ' || n.nspname || '.' || c.relname
            from pg_partitioned_table p join pg_class c on c.oid = p.partrelid
              join pg_namespace n on n.oid = c.relnamespace
            where p.partstrat = 'r' and c.oid = any (%s) and p.partcollation::oid[] && %s::oid[]
            """
                .formatted(copied, Sql.array(libc))));
    String ranges =
        "oid in (select rngtypid from pg_range where rngcollation = any (%s::oid[]))"
            .formatted(Sql.array(libc));
    objects.addAll(source.texts(COLUMNS_OF_TYPE.formatted(ranges, copied, "true")));
    String problem = "with ICU, which may sort punctuation and spaces differently";
    if (!objects.isEmpty()) {
      findings.add(
          Finding.acceptable(
              "libc collations",
              "Halcyon implements them %s; it may then refuse rows because of %s"
                  .formatted(problem, Finding.list(objects)),
              "Give these the collation \"C\" or one of ICU"));
    } else if (libc.contains(DEFAULT_COLLATION)) {
      findings.add(
          Finding.warning(
              "collation " + DatabaseLocale.of(source).name(),
              "Halcyon implements it " + problem,
              "Test the queries that depend on that order."));
    }
  }

  /// A subscriber computes generated columns itself.
  private static void checkStems(Database source, String copied, List<Finding> findings) {
    List<String> columns =
        source.texts(
            COLUMNS_OF_TYPE.formatted(
                "oid in ('tsvector'::regtype, 'tsquery'::regtype)", copied, "attgenerated = ''"));
    if (!columns.isEmpty()) {
      findings.add(
          Finding.warning(
              "text search stems",
              "Halcyon stems a few words differently, such as \"added\", so searches may miss them in "
                  + Finding.list(columns),
              "Compute these columns again after the cutover."));
    }
  }

  /// A stream carries amounts as text. The user cannot accept this difference, because no row would
  /// arrive intact.
  private static void checkMoney(Database source, String copied, List<Finding> findings) {
    List<String> locales =
        Lists.filter(
            source.texts(MONETARY_LOCALES), name -> !DOLLAR_LOCALES.matcher(name).matches());
    if (locales.isEmpty()) {
      return;
    }
    List<String> columns =
        source.texts(COLUMNS_OF_TYPE.formatted("oid = 'money'::regtype", copied, "true"));
    if (!columns.isEmpty()) {
      findings.add(
          Finding.error(
              "money in " + locales.getFirst(),
              "Halcyon reads and prints money only as in the locale C, so it cannot replicate "
                  + Finding.list(columns),
              "Change these columns to numeric."));
    }
  }
}
