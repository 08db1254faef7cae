package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.RuleEntry;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/// One row of a [CableList], which is sent in parts.
public sealed interface CableRow {
    record Cut(RuleEntry entry) implements CableRow {}

    record Cable(CableEntry entry) implements CableRow {}

    /// A peer that did not report its cables.
    record Silent(String peer) implements CableRow {}

    /// A lazy view of a list as rows.
    static List<CableRow> rows(CableList list) {
        int cables = list.rules().size();
        int silent = cables + list.cables().size();
        return new AbstractList<>() {
            @Override
            public CableRow get(int index) {
                if (index < cables) {
                    return new Cut(list.rules().get(index));
                }
                return index < silent
                        ? new Cable(list.cables().get(index - cables))
                        : new Silent(list.silent().get(index - silent));
            }

            @Override
            public int size() {
                return silent + list.silent().size();
            }
        };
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
