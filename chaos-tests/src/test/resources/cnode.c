/* A C node: registers under the name argv[1], says "=> NAME PORT", and runs until it is killed.
   argv[2] is a node to which it connects first, or "loop", or "once". With "once" it accepts a
   single connection and ends if that fails, as many C nodes do. With a port in argv[3], it listens
   there and does not register. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <ei.h>

static int failed(const char *what) {
    printf("failed: %s, erl_errno %d\n", what, erl_errno);
    return 1;
}

int main(int count, char **arguments) {
    ei_cnode self;
    ErlConnect caller;
    int port = count == 4 ? atoi(arguments[3]) : 0, listener;

    if (count != 3 && count != 4) return failed("arguments");
    setbuf(stdout, NULL);
    ei_init();
    if (ei_connect_init(&self, arguments[1], "chaos", 1) < 0) return failed("ei_connect_init");
    if ((listener = ei_listen(&self, &port, 5)) < 0) return failed("ei_listen");
    if (count == 3 && ei_publish(&self, port) < 0) return failed("ei_publish");
    if (strchr(arguments[2], '@') && ei_connect(&self, arguments[2]) < 0) return failed("ei_connect");
    printf("=> %s %d\n", ei_thisnodename(&self), port);
    if (strcmp(arguments[2], "once") == 0) {
        return ei_accept(&self, listener, &caller) < 0 ? failed("ei_accept") : pause();
    }
    for (;;) {
        if (ei_accept(&self, listener, &caller) < 0) failed("ei_accept");
    }
}
