%% Starts a record that an earlier release has not kept; see `rabbitmq-migrate`.
-module(rabbitmq_migrate).
-export([migrate/2]).
-import(rabbitmq_items, [declared/1, live/0]).
-import(rabbitmq_ledger, [stored/1]).
-import(rabbitmq_deployed, [is_taken/1, list_policies/1, read_policy/1, write_policies/1]).
-import(rabbitmq_user_record, [read_stored/1]).

-define(DEFINITIONS, "/etc/rabbitmq/definitions.json").

-spec migrate([string()], rabbitmq_node:context()) -> term().
migrate(["objects"], _) -> stored(#{}) =:= none andalso rabbitmq_ledger:write(#{}, rabbitmq_ledger:read(#{}));
migrate(["policies"], _) ->
  {Text, Definitions} = rabbitmq_items:read(?DEFINITIONS),
  is_taken(Text) andalso
    write_policies(maps:filter(fun(Id, _) -> read_policy(Id) =:= none end, list_policies(declared(Definitions))));
migrate(["users"], _) ->
  {Text, Definitions} = rabbitmq_items:read(?DEFINITIONS),
  read_stored(Definitions) =:= none andalso is_taken(Text) andalso
    rabbitmq_user_record:write(Definitions, rabbitmq_user_record:read(Definitions, live())).
