package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.type.Types;
import java.util.Set;
import java.util.regex.Pattern;

/// Finds what an object uses of the extensions that came with cluster version 14: `hstore`,
/// `unaccent`, `fuzzystrmatch`, and the passwords and encryption of `pgcrypto`. Stateless.
final class TextExtensionUse {
  private static final Set<String> NAMES = Set.of("hstore", "unaccent", "fuzzystrmatch");

  /// A string, which is skipped, a cast, or a call without a schema, which is not a user's
  /// function.
  private static final Pattern USE =
      Pattern.compile(
          "'[^']*+'|( AS (?:\\w++\\.)?hstore(?:\\[])*+\\))|(?<!AS )(?<![\\w.\"])\"?(\\w++)\"?\\(");

  private TextExtensionUse() {}

  static boolean in(Descriptor object) {
    return (object instanceof SchemaDescriptor schema
            && Lists.any(schema.extensions(), NAMES::contains))
        || Dependencies.types(object)
            .anyMatch(oid -> oid == Types.HSTORE.oid() || oid == Types.HSTORE.arrayOid())
        || Lists.any(Dependencies.texts(object), TextExtensionUse::in);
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
