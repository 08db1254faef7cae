package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.RuleEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// One row of a [CableList], which is sent in parts.
public sealed interface CableRow {
    record Cut(RuleEntry entry) implements CableRow {}

    record Cable(CableEntry entry) implements CableRow {}

    /// A peer that did not report its cables.
    record Silent(String peer) implements CableRow {}

    /// A lazy view of a list as rows.
    static Stream<CableRow> rows(CableList list) {
        Stream<CableRow> rules = list.rules().stream().map(Cut::new);
        Stream<CableRow> cables = list.cables().stream().map(Cable::new);
        Stream<CableRow> silent = list.silent().stream().map(Silent::new);
        return Stream.concat(Stream.concat(rules, cables), silent);
    }

    static CableList list(List<CableRow> rows) {
        List<RuleEntry> rules = new ArrayList<>();
        List<CableEntry> cables = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (CableRow row : rows) {
            switch (row) {
                case Cut(RuleEntry entry) -> rules.add(entry);
                case Cable(CableEntry entry) -> cables.add(entry);
                case Silent(String peer) -> silent.add(peer);
            }
        }
        return new CableList(rules, cables, silent);
    }
}
