%% Adds and removes members of quorum queues, by the calls that `rabbitmq-queues grow` and `shrink` make.
-module(rabbitmq_members).
-export([members/2, change/2]).
-import(rabbitmq_node, [fail/3, retry/2, info/2]).

-type action() :: grow | shrink.

-spec members([string()], rabbitmq_node:context()) -> true.
members([Action | Nodes], _) -> change(list_to_atom(Action), [list_to_atom(Node) || Node <- Nodes]).

%% Gives every quorum queue a member on each of `Nodes`, or takes these members away.
%% A queue changes one member at a time and rejects more meanwhile, so it is asked again for a minute.
-spec change(action(), [node()]) -> true.
change(Action, Nodes) ->
  Ask = fun() -> [Why || Node <- Nodes, Why <- objections(Action, Node)] end,
  %% The minute begins after the first pass, which takes several with a thousand queues.
  Work = fun() -> case Ask() of [] -> []; _ -> retry(erlang:monotonic_time(second) + 60, Ask) end end,
  %% A node that rejoins may grow the queues while a deploy does.
  Left = global:trans({?MODULE, self()}, Work),
  Left =:= [] orelse fail(1, "a minute was not enough to ~s all quorum queues: ~0tp", [Action, hd(Left)]).

-spec objections(action(), node()) -> [term()].
objections(Action, Node) ->
  IsDue = fun(Queue) -> lists:member(Node, info(Queue, members)) =:= (Action =:= shrink) end,
  try
    [{Vhost, Name, Why}
      || lists:any(IsDue, rabbit_amqqueue:list_by_type(quorum)),
         {{_, Vhost, _, Name}, {error, _, Why}} <- ask(Action, Node, rabbit:is_running(Node))]
  catch
    _:Reason -> [Reason]
  end.

%% Prefers `rabbit_queue_type_ra`, which came with 4.3 and rejects a node that is down.
-spec ask(action(), node(), IsRunning :: boolean()) -> [{rabbit_amqqueue:name(), tuple()}].
ask(grow, Node, true) ->
  try rabbit_queue_type_ra:add_members(<<".*">>, <<".*">>, Node, all, promotable)
  catch error:undef -> rabbit_quorum_queue:grow(Node, <<".*">>, <<".*">>, all)
  end;
%% Earlier series would silently skip the node.
ask(grow, Node, false) -> error({not_running, Node});
ask(shrink, Node, true) ->
  try rabbit_queue_type_ra:delete_members(<<".*">>, <<".*">>, Node, all)
  catch error:undef -> rabbit_quorum_queue:shrink_all(Node)
  end;
ask(shrink, Node, false) -> rabbit_quorum_queue:shrink_all(Node).
