/// `halcyon feed`: change feeds on the screen, for scripts, and in files that are taken up where
/// they ended. Start reading at {@link io.halcyon.cli.feed.FeedCommand}.
@NullMarked
package io.halcyon.cli.feed;

import org.jspecify.annotations.NullMarked;
