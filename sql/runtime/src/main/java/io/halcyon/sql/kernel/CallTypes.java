package io.halcyon.sql.kernel;

import io.halcyon.sql.type.SqlType;
import java.util.List;

/// The argument and result types of one call, with polymorphic types resolved.
///
/// @param variadicArray whether the last argument is the array of the variadic arguments
public record CallTypes(List<SqlType> arguments, SqlType result, boolean variadicArray) {}
