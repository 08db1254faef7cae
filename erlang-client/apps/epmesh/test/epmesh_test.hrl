%% The bound of every wait, in milliseconds. A wait only bounds a hang, so it never decides a
%% verdict on a busy machine.
-define(HANG, 120000).
