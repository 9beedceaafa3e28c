package io.halcyon.cli.kv;

import io.halcyon.cli.output.Terminal;

/// The dependencies shared by all kv commands.
public record KvContext(Terminal terminal, Clients clients) {}
