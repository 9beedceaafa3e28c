package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.type.Types;
import java.util.Set;
import java.util.regex.Pattern;

/// Detects whether an object uses the extensions that need cluster version 14: `hstore`,
/// `unaccent`, `fuzzystrmatch`, and the password and encryption functions of `pgcrypto`. Stateless.
final class TextExtensionUse {
  private static final Set<String> NAMES = Set.of("hstore", "unaccent", "fuzzystrmatch");

  /// Matches a string (to skip it), a cast to `hstore`, or an unqualified call, which cannot be of
  /// a user-defined function.
  private static final Pattern USE =
      Pattern.compile(
          "'[^']*+'|( AS (?:\\w++\\.)?hstore(?:\\[])*+\\))|(?<!AS )(?<![\\w.\"])\"?(\\w++)\"?\\(");

  private TextExtensionUse() {}

  static boolean in(Descriptor object) {
    return (object instanceof SchemaDescriptor schema
            && Lists.any(schema.extensions(), NAMES::contains))
        || Dependencies.types(object)
            .anyMatch(oid -> oid == Types.HSTORE.oid() || oid == Types.HSTORE.arrayOid())
        || Lists.any(CatalogVersionGate.gatedSql(object), TextExtensionUse::in);
  }

  private static boolean in(String text) {
    return USE.matcher(text)
        .results()
        .anyMatch(found ->
            found.group(1) != null
                || (found.group(2) != null
                    && Lists.any(Functions.named(found.group(2)), Extension::needsVersion14)));
  }
}
