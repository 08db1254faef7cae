package io.epmesh.addon.http;

import io.epmesh.api.json.MeshJson;
import io.epmesh.names.table.NameTable;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/// Writes as JSON which optional servers run: the peers' relays, and this peer's name server.
final class ServicesJson {
    private ServicesJson() {}

    /// Writes `{"relays":[ID,…],"dns":"ADDRESS:PORT"}`.
    static void write(OutputStream out, NameTable table, Optional<String> dns) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            MeshJson.array(json, "relays", relays(table), JsonGenerator::writeString);
            if (dns.isPresent()) {
                json.writeStringProperty("dns", dns.get());
            }
            json.writeEndObject();
        }
    }

    /// The ids of the peers that have a relay, whether they are up or not.
    static List<String> relays(NameTable table) {
        return table.descriptions().entrySet().stream()
                .filter(peer -> peer.getValue().relayPort() > 0)
                .map(peer -> peer.getKey().toString())
                .sorted()
                .toList();
    }
}
