package io.epmesh.cli.doctor;

import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.report.CheckResults;
import io.epmesh.node.report.Mistake;
import io.epmesh.node.report.Readiness;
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
