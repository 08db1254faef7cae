package io.epmesh.cli.doctor;

import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.report.CheckResults;

/// Shows the configuration problems that local nodes have reported to their peer. `doctor` cannot
/// detect these itself, because only the nodes know their auto-connect patterns and cookies.
record AutoConnectCheck(int epmdPort, Inspector inspector, CheckResults results) {
    static final String STEP = "auto-connect";

    void run() {
        for (ConfigurationProblem problem : inspector.readiness(epmdPort).configurationProblems()) {
            boolean isPermission = problem.cause().equals(ConfigurationProblem.REGISTER_ALLOW);
            results.wrong(isPermission ? "register-allow" : STEP, problem.text(), problem.advice());
        }
    }
}
