/// SQL sessions over gRPC, and the encoding of their responses. Start reading at `SqlSessions`.
@NullMarked
package io.halcyon.router.sql;

import org.jspecify.annotations.NullMarked;
