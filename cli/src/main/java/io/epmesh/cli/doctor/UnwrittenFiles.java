package io.epmesh.cli.doctor;

import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.report.CheckResults;
import io.epmesh.node.disk.UnwrittenFile;
import io.epmesh.node.report.Readiness;
import java.util.List;

/// Reports the files that the peer cannot write. Only the peer knows what they should hold.
record UnwrittenFiles(int epmdPort, Inspector inspector, CheckResults results) {
    void run() {
        for (UnwrittenFile file :
                inspector.readiness(epmdPort).map(Readiness::unwritten).orElse(List.of())) {
            results.wrong(file.kind(), file.text(), UnwrittenFile.ADVICE);
        }
    }
}
