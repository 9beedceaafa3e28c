package io.halcyon.core.tenant;

/// The rule by which tenants share a capacity that cannot be taken back from its holders
/// (docs/internals/tenant-pools.md). {@link FairPool} applies it; so can code that counts stored
/// objects.
///
/// Anyone may take what leaves a tenth free. That reserve is handed out by dynamic thresholds
/// (Choudhury and Hahne, 1998): a holder may grow while it has no more than it leaves free.
///
/// | requester | may grow while |
/// |---|---|
/// | any | a tenth stays free |
/// | a database | it holds no more than stays free |
/// | a role in a database that holds more | it holds no more than stays free beyond a twentieth |
/// | an administrator | it holds at most 1/32, even if that exceeds the capacity by 1/16 |
public final class FairShare {
  private static final int RESERVE_DIVISOR = 10;
  private static final int ADMINISTRATOR_DIVISOR = 32;
  private static final int OVERDRAFT_DIVISOR = 16;

  /// Explains, in a sentence for an error's detail, why a request can fail before all is in use.
  public static final String RESERVE_NOTE =
      "The last tenth is kept for databases and roles that hold little.";

  /// The same as a clause.
  public static final String RESERVE_CLAUSE = "the last tenth is kept for those who hold little";

  private FairShare() {}

  /// Returns how much of a capacity is free to anyone.
  public static long unreserved(long capacity) {
    return capacity - capacity / RESERVE_DIVISOR;
  }

  /// Returns whether a request is granted. All amounts include the request.
  ///
  /// @param free what would remain free; negative if the request does not fit
  /// @param ofDatabase what the requester's database would hold
  /// @param ofRole what the requester's role would hold in that database
  public static boolean admits(
      long capacity, long free, long ofDatabase, long ofRole, boolean administrator) {
    long reserve = capacity / RESERVE_DIVISOR;
    return free >= reserve
        || ofDatabase <= free
        || ofRole <= free - reserve / 2
        || (administrator
            && ofRole <= capacity / ADMINISTRATOR_DIVISOR
            && -free <= capacity / OVERDRAFT_DIVISOR);
  }
}
