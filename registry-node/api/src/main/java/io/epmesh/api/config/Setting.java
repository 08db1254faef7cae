package io.epmesh.api.config;

/// One effective value, as `config show` prints it.
///
/// @param key spelled as in a file
/// @param origin `flag --KEY`, `environment VARIABLE`, `file PATH:LINE` or `default`
public record Setting(String key, String value, String origin) {}
