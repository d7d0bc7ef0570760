%% Keeps an older state of a stack with `declareIn` from declaring an earlier password. The times are those of
%% core/model/secrets/secret-times.ts. Terraform writes them all in UTC, so they sort as text.
-module(rabbitmq_secret_times).
-export([record_times/1]).
-import(rabbitmq_node, [fail/3]).

-define(ACTOR, <<"cdktf-brokers">>).

%% Stores the times of the stack's secrets in a global parameter. Fails if the stored ones are later.
-spec record_times(rabbitmq_items:definitions()) -> term().
record_times(#{<<"owner">> := #{<<"id">> := Id}} = Definitions) ->
  Name = binary_to_atom(<<"cdktf_brokers_times_", Id/binary>>),
  {Stored, Own} = {rabbit_runtime_parameters:value_global(Name), maps:get(<<"secretTimes">>, Definitions, not_found)},
  Older = list_newer(parse(Stored), parse(Own)),
  Older =:= [] orelse fail(1, "the Terraform state has an older value of ~ts than the hosts, so an old secret would "
    "work again. Deploy with the newest state. If that is lost, run npx cdktf-brokers rotate for it",
    [lists:join(", ", Older)]),
  case Own of
    Stored -> ok;
    not_found -> rabbit_runtime_parameters:clear_global(Name, ?ACTOR);
    _ -> ok = rabbit_runtime_parameters:set_global(Name, Own, ?ACTOR)
  end.

%% Ignores a time in the future.
-spec list_newer(map(), map()) -> [binary()].
list_newer(Held, Own) ->
  Now = list_to_binary(calendar:system_time_to_rfc3339(erlang:system_time(second), [{offset, "Z"}])),
  lists:usort([Resource || {Resource, Ours} <- maps:to_list(Own), #{Resource := #{} = Theirs} <- [Held],
    {Key, Time} <- maps:to_list(Theirs), Time =< Now, Time > max(time(<<"generated">>, Ours), time(Key, Ours))]).

-spec time(binary(), map() | null) -> binary().
time(Key, Times) -> case Times of #{Key := Time} -> Time; _ -> <<>> end.

-spec parse(term()) -> map().
parse(Json) -> try #{} = rabbit_json:decode(Json) catch _:_ -> #{} end.
