%% Records the users that a stack has deployed, which tells a change in the code from a change by hand.
%%
%% The record is a global parameter, so a cluster that starts empty has none, and a restore leaves it out.
-module(rabbitmq_user_record).
-export([read/2, read_stored/1, write/2, forget_changed/3, record/3, compare/4, has_password/2,
  list_users/1, owner_of/1]).
-export_type([deployed/0, user/0]).
-import(rabbitmq_items, [declared/1, differing/2]).
-import(rabbitmq_ledger, [digest/2]).
-import(rabbitmq_deployed, [is_taken/1, has_imported/0]).

-define(ACTOR, <<"cdktf-brokers">>).
-define(DEFINITIONS, "/etc/rabbitmq/definitions.json").
-define(PASSWORD_KEYS, [<<"password">>, <<"password_hash">>, <<"hashing_algorithm">>]).

-type digest() :: non_neg_integer() | unknown.
%% The digest of a password depends on the cookie. After a new cookie, the salt of the broker's hash still shows
%% whether anybody has set the password since the deploy.
-type entry() :: #{password := digest(), salt := binary() | none, items := #{rabbitmq_items:id() => digest()}}.
-type deployed() :: #{binary() => entry()}.
%% A user in the code. `login` has its password. Another stack declares only permissions for the administrator.
-type user() :: #{items := rabbitmq_items:items(), login := map() | none, is_administrator := boolean()}.

%% Returns the name of the user that an item gives access to.
-spec owner_of(rabbitmq_items:id()) -> binary() | none.
owner_of({<<"users">>, #{<<"name">> := User}}) -> User;
owner_of({_, Names}) -> maps:get(<<"user">>, Names, none).

-spec list_users(rabbitmq_items:definitions()) -> #{binary() => user()}.
list_users(Definitions) ->
  Own = maps:get(<<"users">>, Definitions, []),
  OfCluster = case is_map_key(<<"owner">>, Definitions) of
    true -> maps:get(<<"users">>, element(2, rabbitmq_items:read(?DEFINITIONS)), []);
    false -> Own
  end,
  Logins = maps:from_list([{Name, Login} || #{<<"name">> := Name} = Login <- OfCluster ++ Own]),
  Administrator = [Name || [#{<<"name">> := Name} | _] <- [OfCluster]],
  maps:map(fun(Name, Items) ->
    #{items => Items, login => maps:get(Name, Logins, none), is_administrator => [Name] =:= Administrator}
  end, group(declared(maps:with([<<"users">>, <<"permissions">>, <<"topic_permissions">>], Definitions)))).

-spec group(#{rabbitmq_items:id() => Value}) -> #{binary() | none => #{rabbitmq_items:id() => Value}}.
group(ById) ->
  maps:fold(fun(Id, Value, Groups) ->
    Groups#{owner_of(Id) => (maps:get(owner_of(Id), Groups, #{}))#{Id => Value}}
  end, #{}, ById).

%% Says what the code has changed since the user was deployed.
%% The administrator gets permissions with every new vhost, which is no change of that user.
-spec compare(binary(), user(), rabbitmq_items:items(), deployed()) -> new | password | declaration | same.
compare(Name, _, _, Record) when not is_map_key(Name, Record) -> new;
compare(Name, #{items := Items, is_administrator := IsAdministrator} = User, Live, Record) ->
  #{Name := #{items := Deployed} = Entry} = Record,
  IsSame = fun({Kind, _} = Id) ->
    IsAdministrator andalso Kind =:= <<"permissions">> orelse is_map_key(Id, Items) andalso
      lists:member(maps:get(Id, Deployed, none), [unknown, digest_item(maps:get(Id, Items))])
  end,
  case {has_new_password(User, Entry, Live), lists:all(IsSame, maps:keys(maps:merge(Deployed, Items)))} of
    {true, _} -> password;
    {_, false} -> declaration;
    _ -> same
  end.

-spec has_new_password(user(), entry(), rabbitmq_items:items()) -> boolean().
has_new_password(#{login := none}, _, _) -> false;
has_new_password(#{login := Login}, #{password := unknown, salt := Salt}, Live) ->
  Salt =/= none andalso Salt =:= read_salt(Login, Live) andalso not has_password(Login, Live);
has_new_password(#{login := Login}, #{password := Digest}, _) -> Digest =/= digest(<<"users">>, Login).

%% Returns whether the broker has this user with this password.
-spec has_password(map(), rabbitmq_items:items()) -> boolean().
has_password(Login, Live) ->
  case differing(declared(#{<<"users">> => [Login]}), Live) of
    [] -> true;
    [{_, missing}] -> false;
    [{_, Changes}] -> not lists:any(fun({Key, _, _}) -> lists:member(Key, ?PASSWORD_KEYS) end, Changes)
  end.

%% A hash begins with four random bytes, which reveal nothing about the password.
-spec read_salt(map(), rabbitmq_items:items()) -> binary() | none.
read_salt(#{<<"name">> := Name}, Live) ->
  case maps:get({<<"users">>, #{<<"name">> => Name}}, Live, #{}) of
    #{<<"password_hash">> := <<Salt:5/binary, _/binary>>} -> Salt;
    _ -> none
  end.

-spec digest_item(map()) -> non_neg_integer().
digest_item(Item) ->
  Sorted = maps:map(fun(<<"tags">>, Tags) -> lists:usort(Tags); (_, Value) -> Value end, Item),
  erlang:phash2(maps:without(?PASSWORD_KEYS, Sorted), 1 bsl 32).

-spec to_entry(user(), rabbitmq_items:items()) -> entry().
to_entry(#{items := Items, login := Login}, Live) ->
  Entry = #{password => unknown, salt => none, items => maps:map(fun(_, Item) -> digest_item(Item) end, Items)},
  case Login of
    none -> Entry;
    _ ->
      Salt = case has_password(Login, Live) of true -> read_salt(Login, Live); false -> none end,
      Entry#{password := digest(<<"users">>, Login), salt := Salt}
  end.

%% Forgets the users that the import changes. If it fails half-way and the code is reverted, they would look
%% changed by hand.
-spec forget_changed(rabbitmq_items:definitions(), rabbitmq_items:items(), deployed()) -> term().
forget_changed(Definitions, Live, Record) ->
  Same = [Name || {Name, User} <- maps:to_list(list_users(Definitions)), compare(Name, User, Live, Record) =:= same],
  write(Definitions, maps:with(Same, Record)).

%% Adds the named users to `Record`, as the code has them.
-spec record(rabbitmq_items:definitions(), all | [binary()], deployed()) -> term().
record(Definitions, Names, Record) ->
  Live = rabbitmq_items:live(),
  Entries = maps:map(fun(_, User) -> to_entry(User, Live) end, list_users(Definitions)),
  write(Definitions, case Names of all -> Entries; _ -> maps:merge(Record, maps:with(Names, Entries)) end).

-spec read(rabbitmq_items:definitions(), rabbitmq_items:items()) -> deployed().
read(Definitions, Live) ->
  Cookie = digest_cookie(),
  case read_stored(Definitions) of
    {Cookie, Record} -> Record;
    {_, Record} -> maps:map(fun(_, Entry) -> Entry#{password := unknown} end, Record);
    none when is_map_key(<<"owner">>, Definitions) -> convert_ledger(Definitions);
    none ->
      case {is_taken(element(1, rabbitmq_items:read(?DEFINITIONS))), has_imported()} of
        {true, _} -> maps:map(fun(_, User) -> to_entry(User, Live) end, list_users(Definitions));
        {_, true} -> convert_ledger(Definitions);
        _ -> #{}
      end
  end.

%% An earlier release has recorded the passwords, but no other values. Those count as unchanged.
-spec convert_ledger(rabbitmq_items:definitions()) -> deployed().
convert_ledger(Definitions) ->
  Ledger = maps:filter(fun({Kind, _}, {_, Digest}) -> Kind =/= <<"limits">> andalso Digest =/= pending end,
    rabbitmq_ledger:read(Definitions)),
  maps:from_list([{Name, #{password => Password, salt => none, items => maps:map(fun(_, _) -> unknown end, Items)}}
    || {Name, Items} <- maps:to_list(maps:remove(none, group(Ledger))),
       {_, Password} <- [maps:get({<<"users">>, #{<<"name">> => Name}}, Items, {none, unknown})], Password =/= 0]).

%% Ignores the record of another cluster, which an import of its export brings along.
-spec read_stored(rabbitmq_items:definitions()) -> {non_neg_integer(), deployed()} | none.
read_stored(Definitions) ->
  Own = rabbit_nodes:persistent_cluster_id(),
  Value = rabbit_runtime_parameters:value_global(parameter(Definitions)),
  try
    {Own, Cookie, Record} = binary_to_term(base64:decode(Value)),
    {Cookie, Record}
  catch error:_ -> none
  end.

-spec write(rabbitmq_items:definitions(), deployed()) -> term().
write(Definitions, Record) ->
  Stored = read_stored(Definitions),
  case map_size(list_users(Definitions)) of
    0 -> Stored =:= none orelse rabbit_runtime_parameters:clear_global(parameter(Definitions), ?ACTOR);
    _ ->
      Term = term_to_binary({rabbit_nodes:persistent_cluster_id(), digest_cookie(), Record}, [compressed]),
      Stored =:= {digest_cookie(), Record} orelse
        (ok = rabbit_runtime_parameters:set_global(parameter(Definitions), base64:encode(Term), ?ACTOR))
  end.

-spec digest_cookie() -> non_neg_integer().
digest_cookie() -> digest(<<"users">>, #{}).

-spec parameter(rabbitmq_items:definitions()) -> atom().
parameter(#{<<"owner">> := #{<<"id">> := Id}}) -> binary_to_atom(<<"cdktf_brokers_users_", Id/binary>>);
parameter(_) -> cdktf_brokers_users.
