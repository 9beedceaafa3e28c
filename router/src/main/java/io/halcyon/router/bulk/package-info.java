/// Bulk operations that bypass the transaction coordinator: loads of keys that no transaction can
/// see yet (docs/adr/0025), and scans that are pushed down to the shards (docs/adr/0026). Start
/// reading at {@link io.halcyon.router.bulk.BulkAccess}.
@NullMarked
package io.halcyon.router.bulk;

import org.jspecify.annotations.NullMarked;
