package io.epmesh.cli.doctor;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.report.CheckResults;

/// Reports the files that the peer cannot write. Only the peer knows what they should hold.
record UnwrittenFiles(int epmdPort, Inspector inspector, CheckResults results) {
    void run() {
        for (UnwrittenFile file : inspector.readiness(epmdPort).unwritten()) {
            results.wrong(file.kind(), file.text(), UnwrittenFile.ADVICE);
        }
    }
}
