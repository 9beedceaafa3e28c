/// SQL/JSON paths: parsing, writing and evaluation (PostgreSQL manual, 9.16.2). Without the method
/// `datetime()`. Start with `JsonPath`.
@NullMarked
package io.halcyon.sql.jsonpath;

import org.jspecify.annotations.NullMarked;
