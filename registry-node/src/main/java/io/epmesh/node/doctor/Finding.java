package io.epmesh.node.doctor;

/// The result of one step of a check.
///
/// @param step what was checked, in a word or two
/// @param isOk whether it works as it is
/// @param text what was found, as a clause
/// @param advice what to fix or improve; empty if there is nothing to do
public record Finding(String step, boolean isOk, String text, String advice) {}
