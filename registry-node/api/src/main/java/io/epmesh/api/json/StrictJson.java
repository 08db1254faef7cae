package io.epmesh.api.json;

import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.jr.ob.JSON;

/// Reads the JSON that users write.
public final class StrictJson {
    /// Refuses an object that has a field twice, because either value could be the intended one.
    public static final JSON READER =
            JSON.builder(
                            JsonFactory.builder()
                                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                                    .build())
                    .build();

    private StrictJson() {}
}
