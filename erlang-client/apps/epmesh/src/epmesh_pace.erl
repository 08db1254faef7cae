%% Decides when a waiting stream tries again. It is pure.
%%
%% An attempt costs two peers a TLS handshake, and helps only if something has changed. So while the
%% peers run and the other node is merely silent, each pause is as long as the wait so far. Any news
%% of that node starts again with short pauses.
-module(epmesh_pace).

-export([step/4]).

-export_type([pace/0]).

-define(LONGEST_MS, 15000).

-type pace() :: {News :: term(), Since :: integer(), Next :: integer()} | undefined.

%% News is compared with that of the last step. The result says what is due: another cable, only a
%% check of this node's own peer because an attempt is under way, or nothing.
-spec step(News :: term(), IsDialling :: boolean(), NowMs :: integer(), pace()) ->
    {dial | check | wait, pace()}.
step(News, _IsDialling, Now, {News, _, Next} = Pace) when Now < Next ->
    {wait, Pace};
step(News, IsDialling, Now, {News, Since, _}) ->
    {due(IsDialling), {News, Since, Now + min(?LONGEST_MS, Now - Since)}};
step(News, _IsDialling, Now, _Outdated) ->
    {dial, {News, Now, Now}}.

due(true) -> check;
due(false) -> dial.
