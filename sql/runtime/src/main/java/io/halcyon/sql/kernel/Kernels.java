package io.halcyon.sql.kernel;

import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.ZoneVariants;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Looks up the implementations of functions. This is the entry point of the package.
public final class Kernels {
  private static final KernelTable TABLE = new KernelTable();

  static {
    ComparisonFunctions.define(TABLE);
    IntegerFunctions.define(TABLE);
    FloatFunctions.define(TABLE);
    Trigonometry.define(TABLE);
    NumericFunctions.define(TABLE);
    StringFunctions.define(TABLE);
    IntervalFunctions.define(TABLE);
    DateTimeFunctions.define(TABLE);
    TimeFunctions.define(TABLE);
    OverlapsFunctions.define(TABLE);
    InRangeFunctions.define(TABLE);
    RangeFunctions.define(TABLE);
    SeriesFunctions.define(TABLE);
    BooleanFunctions.define(TABLE);
    LikeFunctions.define(TABLE);
    ArrayFunctions.define(TABLE);
    JsonFunctions.define(TABLE);
    JsonPathFunctions.define(TABLE);
    ToCharFunctions.define(TABLE);
    ConnectionFunctions.define(TABLE);
    SessionFunctions.define(TABLE);
    PartitionFunctions.define(TABLE);
    CatalogFunctions.define(TABLE);
    EnumFunctions.define(TABLE);
    CollationFunctions.define(TABLE);
    AdvisoryLockFunctions.define(TABLE);
    NotificationFunctions.define(TABLE);
    SignalFunctions.define(TABLE);
    StatisticsFunctions.define(TABLE);
    PrivilegeFunctions.define(TABLE);
    JsonbFunctions.define(TABLE);
    JsonBuildFunctions.define(TABLE);
    PartFunctions.define(TABLE);
    TidFunctions.define(TABLE);
    RowFunctions.define(TABLE);
    JsonRecordFunctions.define(TABLE);
    BytesFunctions.define(TABLE);
    DigestFunctions.define(TABLE);
    HashFunctions.define(TABLE);
    UuidFunctions.define(TABLE);
    NetworkFunctions.define(TABLE);
    MacAddressFunctions.define(TABLE);
    MoneyFunctions.define(TABLE);
    PointFunctions.define(TABLE);
    XmlFunctions.define(TABLE);
    BitFunctions.define(TABLE);
    VectorFunctions.define(TABLE);
    FormatFunctions.define(TABLE);
    ReplicationFunctions.define(TABLE);
    RegexFunctions.define(TABLE);
    TrigramFunctions.define(TABLE);
    SearchFunctions.define(TABLE);
    DictionaryFunctions.define(TABLE);
    CitextFunctions.define(TABLE);
    HstoreFunctions.define(TABLE);
    LtreeFunctions.define(TABLE);
    IntArrayFunctions.define(TABLE);
    CubeFunctions.define(TABLE);
    EarthFunctions.define(TABLE);
    ScalarDistances.define(TABLE);
    FuzzyMatchFunctions.define(TABLE);
    CryptoFunctions.define(TABLE);
    CronFunctions.define(TABLE);
  }

  private Kernels() {}

  /// Returns whether a function is built in, and implemented.
  public static boolean has(Function function) {
    return TABLE.has(ZoneVariants.original(function).implementation());
  }

  /// Returns whether each kernel of a function retains its last arguments, so that executions must
  /// not share one.
  public static boolean cachesValues(Function function) {
    return function.implementation().equals("row_member")
        || function.implementation().equals("row_fields");
  }

  /// Returns the kernel of a function.
  ///
  /// @throws SqlError if it is not implemented (0A000)
  public static Kernel of(Function function, CallTypes types) {
    if (function.isOfUsers()) {
      RowFunction call =
          (arguments, session) ->
              declared(
                  session
                      .services()
                      .functions()
                      .call(function.id(), types.arguments(), arguments, null),
                  function,
                  types,
                  session);
      return new UserFunctionKernel(function, types, call);
    }
    if (ZoneVariants.isVariant(function)) {
      return new ZoneKernel(of(ZoneVariants.original(function), types));
    }
    if (function.asciiOnly()) {
      String name = function.implementation();
      return new RowKernel(
          AsciiKernels.of(name, TABLE.function(name)),
          function.strict(),
          types.result().physicalType());
    }
    Kernel collated = CollatedKernels.of(function, types);
    @Nullable Kernel kernel = collated == null ? TABLE.kernel(function.implementation()) : collated;
    if (kernel != null) {
      return kernel;
    }
    PhysicalType physicalType = types.result().physicalType();
    RowFunction.@Nullable Typed typed = TABLE.typed(function.implementation());
    if (typed != null) {
      return new RowKernel(typed.of(types), function.strict(), physicalType);
    }
    @Nullable RowFunction rows = TABLE.function(function.implementation());
    if (rows == null) {
      throw SqlError.unsupported("function " + function.signature());
    }
    return new RowKernel(rows, function.strict(), physicalType);
  }

  /// Returns the implementation of a set-returning function.
  ///
  /// @throws SqlError if it is not implemented (0A000)
  public static RowFunction.Rows rows(Function function, CallTypes types) {
    if (function.isOfUsers()) {
      return (arguments, session) -> {
        List<?> all =
            (List<?>)
                Objects.requireNonNull(
                    session
                        .services()
                        .functions()
                        .call(function.id(), types.arguments(), arguments, null));
        return () ->
            all.stream()
                .<@Nullable Object>map(each -> declared(each, function, types, session))
                .iterator();
      };
    }
    RowFunction.@Nullable Rows rows = TABLE.rows(function.implementation(), types.result());
    if (rows == null) {
      throw SqlError.unsupported("function " + function.signature());
    }
    return function.asciiOnly()
        ? (arguments, session) -> rows.apply(AsciiKernels.withAsciiPattern(arguments), session)
        : rows;
  }

  /// Converts a `record` returned by a user-defined function to the columns that its caller
  /// declares.
  private static @Nullable Object declared(
      @Nullable Object value, Function function, CallTypes types, SessionContext session) {
    return value instanceof Row row
            && function.result().equals(Types.RECORD)
            && function.outputs().isEmpty()
        ? FieldCoercion.get().toRowType(row, types.result(), session)
        : value;
  }
}
