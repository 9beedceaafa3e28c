package io.halcyon.sql.catalog.store;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DefaultPrivilege;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.RoleDescriptor;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// A set of the 64 classes into which databases are hashed. A catalog lease covers some classes,
/// and a catalog change fences those whose sessions could notice it (docs/adr/0016).
///
/// @param mask has bit `n` set for class `n`
public record DatabaseClasses(long mask) {
  public static final int COUNT = Long.SIZE;
  public static final DatabaseClasses NONE = new DatabaseClasses(0);
  public static final DatabaseClasses ALL = new DatabaseClasses(-1);

  private static final int CLASS_BITS = Integer.numberOfTrailingZeros(COUNT);

  /// Returns the class of a database. All routers must agree on it, in every release.
  ///
  /// It is the finalizer of SplitMix64 (Steele, Lea & Flood 2014). Databases with equal schemas
  /// have evenly spaced ids, and a remainder or one multiplication would cluster them for some
  /// spacings.
  public static int classOf(int database) {
    long bits = database * 0x9E3779B97F4A7C15L;
    bits = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return (int) (bits >>> (Long.SIZE - CLASS_BITS));
  }

  public static DatabaseClasses ofClass(int number) {
    return new DatabaseClasses(1L << number);
  }

  public static DatabaseClasses ofDatabase(int database) {
    return ofClass(classOf(database));
  }

  /// Returns the classes of the databases whose sessions can tell two catalogs apart.
  ///
  /// All sessions see the roles, databases and tablespaces. A role's ownership, grants and default
  /// privileges count as parts of their objects.
  public static DatabaseClasses changedBetween(CatalogSnapshot from, CatalogSnapshot to) {
    CatalogSnapshot before = from.whole();
    CatalogSnapshot after = to.whole();
    DatabaseClasses classes = NONE;
    for (DescriptorDiff change : DescriptorDiff.between(before, after)) {
      if (change.oldDescriptor() instanceof RoleDescriptor old
          && change.newDescriptor() instanceof RoleDescriptor now
          && sharedPart(old).equals(sharedPart(now))) {
        for (int object : old.objectsDifferingIn(now)) {
          classes = classes.union(ofObject(object, before, after));
        }
        classes = classes.union(ofDefaults(old, now, before)).union(ofDefaults(now, old, after));
      } else {
        classes = classes.union(ofObject(change.latest().id(), before, after));
      }
    }
    return classes;
  }

  private static RoleDescriptor sharedPart(RoleDescriptor role) {
    return role.withoutObjects().withDefaults(Set.of());
  }

  /// Returns the classes whose sessions see an object in either of two whole catalogs. A role may
  /// list a dropped object, which has none, or a built-in one without a descriptor, which has all.
  static DatabaseClasses ofObject(int id, CatalogSnapshot before, CatalogSnapshot after) {
    DatabaseClasses classes = ofObject(id, before).union(ofObject(id, after));
    return classes.isEmpty() && id < CatalogSnapshot.FIRST_USER_ID ? ALL : classes;
  }

  private static DatabaseClasses ofObject(int id, CatalogSnapshot whole) {
    Descriptor object = whole.find(id);
    if (object == null) {
      return NONE;
    }
    int database = whole.databaseOf(object);
    return database == CatalogSnapshot.CLUSTER ? ALL : ofDatabase(database);
  }

  /// Returns the classes of a role's default privileges that another version of it lacks.
  private static DatabaseClasses ofDefaults(
      RoleDescriptor role, RoleDescriptor other, CatalogSnapshot whole) {
    DatabaseClasses classes = NONE;
    for (DefaultPrivilege each : role.defaults()) {
      if (!other.defaults().contains(each)) {
        // See `DefaultPrivilege.anywhereIn`.
        int place = each.schema() == 0 ? DatabaseDescriptor.FIRST_ID : each.schema();
        boolean anywhere = whole.find(place) instanceof DatabaseDescriptor;
        classes = classes.union(anywhere ? ofDatabase(place) : ofObject(place, whole));
      }
    }
    return classes;
  }

  /// Returns the classes whose numbers meet a condition.
  public static DatabaseClasses matching(IntPredicate condition) {
    long mask = 0;
    for (int number = 0; number < COUNT; number++) {
      mask |= condition.test(number) ? 1L << number : 0;
    }
    return new DatabaseClasses(mask);
  }

  public DatabaseClasses union(DatabaseClasses other) {
    return new DatabaseClasses(mask | other.mask);
  }

  public DatabaseClasses without(DatabaseClasses other) {
    return new DatabaseClasses(mask & ~other.mask);
  }

  public boolean isEmpty() {
    return mask == 0;
  }

  public boolean contains(int number) {
    return (mask & (1L << number)) != 0;
  }

  public boolean containsAll(DatabaseClasses other) {
    return (other.mask & ~mask) == 0;
  }

  public boolean overlaps(DatabaseClasses other) {
    return (mask & other.mask) != 0;
  }

  /// Returns the numbers of the classes, in order.
  public IntStream numbers() {
    return IntStream.range(0, COUNT).filter(this::contains);
  }
}
