import com.ericsson.otp.erlang.OtpNode;
import com.ericsson.otp.erlang.OtpNodeStatus;

/// A JInterface node: registers under the first name, pings the second node if there is one,
/// says "=> NAME PORT", and answers until it is killed. It reports callers that fail.
class JNode {
    public static void main(String[] arguments) throws Exception {
        OtpNode node = new OtpNode(arguments[0], "chaos");
        node.registerStatusHandler(new OtpNodeStatus() {
            @Override
            public void connAttempt(String caller, boolean incoming, Object reason) {
                System.out.println("failed: a connection of " + caller);
            }
        });
        if (arguments.length > 1 && !node.ping(arguments[1], 5_000)) {
            throw new IllegalStateException("no answer from " + arguments[1]);
        }
        System.out.println("=> " + node.node() + " " + node.port());
        Thread.currentThread().join();
    }
}
