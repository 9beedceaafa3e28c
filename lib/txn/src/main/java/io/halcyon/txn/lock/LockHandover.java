package io.halcyon.txn.lock;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Takes a shard's locks from one participant to the next, through the log if the leader is to
/// change (docs/internals/two-phase-commit.md#lock-handover). One instance lasts from the end of a
/// participant, or the start of a term, until the next participant begins or the term ends.
///
/// Invariant: every stored lock has been held without interruption. The caller keeps it by four
/// rules:
///
/// - H1: a leader evaluates nothing from the moment it begins to save.
/// - H2: no leader evaluates anything until the removal of the stored pages is applied.
/// - H3: a lock is dropped when the shard stops owning its key.
/// - H4: no participant begins once an entry of a later term is applied.
///
/// Any subset of the locks is safe to restore, because the commit of a missing one fails. So a
/// leader may die between any two pages.
///
/// | state | `suspend` | step |
/// |---|---|---|
/// | a write is not applied yet | any | that write again |
/// | saving | any | `Save` the next page |
/// | no locks in memory only | yes | `Suspended` |
/// | pages are stored | | `Continue` for each, then `Remove` |
/// | locks in memory only | yes | begin to save |
/// | nothing is stored | no | `Serve` |
///
/// Not thread-safe.
public final class LockHandover {
  /// The caller's next action.
  public sealed interface Step {}

  /// Replicate this, and call {@link #applied} if it is applied.
  public sealed interface Write extends Step {}

  /// Stores a page. Pages are numbered from 0 without gaps.
  public record Save(int page, Value locks) implements Write {}

  /// Removes all stored pages.
  public record Remove(int pages) implements Write {}

  /// A page was loaded, or saving has begun; call {@link #next} again.
  public record Continue() implements Step {}

  /// All locks are stored, and any replica may be elected.
  public record Suspended() implements Step {}

  /// Start a participant with these locks. The handover is complete.
  public record Serve(LockTable locks) implements Step {}

  private final IntFunction<byte @Nullable []> stored;
  private final LongSupplier seeds;
  private final int pageBytes;
  private LockTable table;
  private Iterator<SavedLock> unsaved = Collections.emptyIterator();
  private int savedPages;
  private int loadedPages;
  private @Nullable Write unapplied;

  /// @param table the lock table of the previous participant; empty if this term had none
  /// @param stored returns an applied page by its number, or null
  /// @param seeds supplies seeds for {@link LockTable#seeded}
  public LockHandover(
      LockTable table, IntFunction<byte @Nullable []> stored, LongSupplier seeds, int pageBytes) {
    this.table = table;
    this.stored = stored;
    this.seeds = seeds;
    this.pageBytes = pageBytes;
  }

  /// Returns the next step. The term's first entry must be applied, and no entry in flight.
  ///
  /// @param suspend whether the leader is about to change
  /// @param owned whether the shard owns a key
  public Step next(boolean suspend, Predicate<Key> owned, long nowMillis) {
    if (unapplied != null) {
      return unapplied;
    }
    if (unsaved.hasNext()) {
      return write(new Save(savedPages++, new Value(LockPages.encode(unsaved, pageBytes), 0)));
    }
    if (suspend && table.size() == 0) {
      return new Suspended();
    }
    byte[] page = stored.apply(loadedPages);
    if (page != null) {
      LockPages.decode(page).forEach(lock -> table.restore(lock, nowMillis));
      loadedPages++;
      return new Continue();
    }
    if (loadedPages > 0) {
      var removal = new Remove(loadedPages);
      loadedPages = 0;
      return write(removal);
    }
    if (suspend) {
      unsaved = table.save(owned, nowMillis);
      savedPages = 0;
      table = LockTable.seeded(seeds.getAsLong());
      return new Continue();
    }
    table.resume(owned, nowMillis);
    return new Serve(table);
  }

  private Write write(Write write) {
    unapplied = write;
    return write;
  }

  /// Records that the last write has been applied.
  public void applied() {
    unapplied = null;
  }
}
