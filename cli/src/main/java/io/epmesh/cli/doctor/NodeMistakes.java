package io.epmesh.cli.doctor;

import io.epmesh.node.mesh.Mistake;
import io.epmesh.node.mesh.Readiness;
import java.util.List;

/// Reports why this peer's nodes do not connect. Only they know their patterns and cookies.
record NodeMistakes(int epmdPort, Inspector inspector, CheckResults results) {
    static final String STEP = "auto-connect";

    void run() {
        for (Mistake mistake :
                inspector.readiness(epmdPort).map(Readiness::mistakes).orElse(List.of())) {
            results.wrong(STEP, mistake.text(), mistake.advice());
        }
    }
}
