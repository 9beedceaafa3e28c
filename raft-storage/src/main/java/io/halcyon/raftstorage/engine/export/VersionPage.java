package io.halcyon.raftstorage.engine.export;

/// One page of an export of all versions.
///
/// @param resumeTs the changes of the page's resume key are exported up to this timestamp
/// @param examined how many stored versions were read for it
public record VersionPage(ExportPage page, long resumeTs, int examined) {}
