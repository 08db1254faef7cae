%% The bound of every wait, in milliseconds. A wait only bounds a hang, so it never decides a
%% verdict on a busy machine.
-define(HANG, 120000).

%% A deadline that a test needs to pass. Nothing else in that test may need to beat it.
-define(SHORT, 100).
-define(SHORT_ANSWERS, #{ask => ?SHORT, request => ?SHORT}).

%% The bound of a whole test. It is longer than a wait, so that the wait can say what is missing.
-define(CASE_SECONDS, (5 * ?HANG div 1000)).
