%% The timeout for all waits, in milliseconds. It is long enough that only a hung test reaches it,
%% even on a busy machine.
-define(HANG, 120000).

%% A timeout that a test wants to expire. No other step of that test may have to finish within it.
-define(SHORT, 100).
-define(SHORT_ANSWERS, #{ask => ?SHORT, request => ?SHORT}).

%% The timeout for a whole test. It exceeds ?HANG, so that a wait fails first and reports its cause.
-define(CASE_SECONDS, (5 * ?HANG div 1000)).
