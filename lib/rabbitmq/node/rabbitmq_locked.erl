%% Leaves a deployed user with the access that a change by hand has left it, until the code changes that user.
%% Access that was widened by hand is still reverted. agent/locked-users.ts has the same rules.
-module(rabbitmq_locked).
-export([find_locks/3, with_locks/2, describe_locks/1, list_unlocked/3, list_restrictions/3]).
-import(rabbitmq_items, [declared/1, part/2, join_fields/1]).
-import(rabbitmq_user_record, [compare/4, has_password/2, list_users/1, owner_of/1]).
-import(rabbitmq_patterns, [intersect/2]).
-import(rabbitmq_owners, [others/1, planned/1]).

-define(MAX_CHANGES, 3).

%% What happened to a user, and what an import gets instead of its declared items. `none` leaves an item out.
-type lock() :: {[unicode:chardata()], #{rabbitmq_items:id() => map() | none}}.
-type locks() :: #{binary() => lock()}.

-spec find_locks(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_user_record:deployed()) -> locks().
find_locks(Definitions, Live, Record) ->
  Restrictions = list_restrictions(Definitions, Live, Record),
  maps:filter(fun(_, {Changes, _}) -> Changes =/= [] end, maps:map(fun(Name, #{items := Items} = User) ->
    Id = user_id(Name),
    %% The permissions of a deleted user would fail the import of a stack that cannot create that user.
    IsForeign = not is_map_key(Id, Items) andalso maps:get(login, User) =/= none,
    case {compare(Name, User, Live, Record), is_map_key(Id, Live)} of
      {Change, false} when Change =:= same; IsForeign -> {["was deleted"], maps:map(fun(_, _) -> none end, Items)};
      {same, true} ->
        #{Name := #{items := Deployed}} = Record,
        restrict(Items, Deployed, [Each || Each <- Restrictions, owner_of(Each) =:= Name], Live);
      _ -> {[], #{}}
    end
  end, list_users(Definitions))).

%% A permission is not locked if it is new, or was deleted with its vhost. A user that has lost other access
%% does not get it either.
-spec restrict(rabbitmq_items:items(), map(), [rabbitmq_items:id()], rabbitmq_items:items()) -> lock().
restrict(Items, Deployed, Restrictions, Live) ->
  New = [Id || {<<"permissions">>, #{<<"vhost">> := Vhost}} = Id <- maps:keys(Items),
    not (is_map_key(Id, Deployed) andalso is_map_key({<<"vhosts">>, #{<<"name">> => Vhost}}, Live))],
  Found = [{Id, restrict_item(Id, Item, maps:get(Id, Live, none))}
    || {Id, Item} <- lists:reverse(lists:sort(maps:to_list(maps:without(New, Items))))],
  Losses = lists:append([Changes || {_, {Changes, _}} <- Found]),
  Held = maps:from_list([{Id, Item} || {Id, {[_ | _], Item}} <- Found] ++ [{Id, none} || Losses =/= [], Id <- New]),
  Passwords = [{Id, keep_password(maps:get(Id, Held, Item), maps:get(Id, Live))}
    || {{<<"users">>, _} = Id, Item} <- maps:to_list(Items), maps:get(<<"password_hash">>, Item, none) =/= <<>>,
       not has_password(Item, Live)],
  {[case Hash of <<>> -> "lost its password"; _ -> "got another password" end
      || {_, #{<<"password_hash">> := Hash}} <- Passwords] ++ Losses ++ [["got ", name(Id)] || Id <- Restrictions],
    maps:merge(Held, maps:from_list(Passwords))}.

-spec keep_password(map(), map()) -> map().
keep_password(User, Running) ->
  maps:merge(maps:remove(<<"password">>, User), maps:with([<<"password_hash">>, <<"hashing_algorithm">>], Running)).

%% Returns what an item has lost, and the item with the access that both the code and the broker allow.
-spec restrict_item(rabbitmq_items:id(), map(), map() | none) -> {[unicode:chardata()], map() | none}.
restrict_item({<<"users">>, _}, #{<<"tags">> := Tags} = User, #{<<"tags">> := Running} = Own) ->
  Lost = [Tag || Tag <- Tags, not lists:member(Tag, lists:flatmap(fun list_implied/1, Running))],
  Weaker = [Tag || Tag <- Running, lists:member(Tag, lists:flatmap(fun list_implied/1, Lost))],
  Limits = part(<<"limits">>, User),
  %% A negative limit is no limit.
  Lower = maps:from_list([{Name, Value} || {Name, Value} <- maps:to_list(part(<<"limits">>, Own)),
    #{Name := Declared} <- [Limits], Value >= 0, Value < Declared orelse Declared < 0]),
  {[["lost the tag ", Tag] || Tag <- Lost] ++ [["got a lower ", Name] || Name <- lists:sort(maps:keys(Lower))],
    maps:merge(User#{<<"tags">> := lists:usort((Tags -- Lost) ++ Weaker)},
      maps:from_list([{<<"limits">>, maps:merge(Limits, Lower)} || Lower =/= #{}]))};
restrict_item({<<"permissions">>, _} = Id, _, none) -> {[["lost its ", name(Id)]], none};
%% Without a topic permission, a user may use all routing keys.
restrict_item(_, Item, none) -> {[], Item};
restrict_item(Id, Item, Running) ->
  Both = maps:merge(Item, maps:map(fun(Key, Pattern) -> intersect(maps:get(Key, Running), Pattern) end,
    maps:with([<<"configure">>, <<"write">>, <<"read">>], Item))),
  {[["lost some of its ", name(Id)] || Both =/= Item], Both}.

%% See "Management Plugin: Access and Permissions" in RabbitMQ's documentation.
-spec list_implied(binary()) -> [binary()].
list_implied(<<"administrator">> = Tag) -> [Tag, <<"monitoring">>, <<"policymaker">>, <<"management">>];
list_implied(Tag) when Tag =:= <<"monitoring">>; Tag =:= <<"policymaker">> -> [Tag, <<"management">>];
list_implied(Tag) -> [Tag].

-spec name(rabbitmq_items:id()) -> unicode:chardata().
name({<<"permissions">>, #{<<"vhost">> := Vhost}}) -> ["permissions in vhost ", Vhost];
name({<<"topic_permissions">>, #{<<"vhost">> := Vhost, <<"exchange">> := Exchange}}) ->
  ["topic permissions on exchange ", Exchange, " in vhost ", Vhost];
name({<<"limits">>, #{<<"name">> := Name}}) -> [Name, " 0"].

%% Lists the topic permissions and the limits of 0 that declared users have, and that no stack declares.
-spec list_restrictions(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_user_record:deployed()) ->
  [rabbitmq_items:id()].
list_restrictions(Definitions, Live, Record) ->
  Declared = declared(Definitions),
  Known = maps:merge(maps:merge(others(Definitions), planned(Definitions)), Declared),
  Limits = [{<<"limits">>, #{<<"user">> => User, <<"name">> => Name}}
    || {{<<"users">>, #{<<"name">> := User}} = Id, Item} <- maps:to_list(Live),
       {Name, 0} <- maps:to_list(part(<<"limits">>, Item)),
       not is_map_key(Name, part(<<"limits">>, maps:get(Id, Declared, #{})))],
  lists:sort([Id || Id <- Limits ++ [Each || {<<"topic_permissions">>, _} = Each <- maps:keys(Live)],
    not is_map_key(Id, Known), is_map_key(user_id(owner_of(Id)), Declared),
    not is_map_key(Id, part(items, maps:get(owner_of(Id), Record, #{})))]).

%% Returns the definitions to import.
-spec with_locks(rabbitmq_items:definitions(), locks()) -> rabbitmq_items:definitions().
with_locks(Definitions, Locks) ->
  Held = maps:from_list(lists:append([maps:to_list(Items) || {_, Items} <- maps:values(Locks)])),
  maps:merge(Definitions, maps:map(fun(Kind, Items) ->
    [Next || Item <- Items, Id <- maps:keys(declared(#{Kind => [Item]})), #{} = Next <- [maps:get(Id, Held, Item)]]
  end, maps:with([Kind || {Kind, _} <- maps:keys(Held)], Definitions))).

%% Returns a `locked` line for each user.
-spec describe_locks(locks()) -> [unicode:chardata()].
describe_locks(Locks) ->
  [join_fields(["locked", Name, lists:join(" and ", lists:sublist(Changes, ?MAX_CHANGES))])
    || {Name, {Changes, _}} <- lists:sort(maps:to_list(Locks))].

%% Warns of each user that was deleted or has lost a permission, and gets it back with the same password.
-spec list_unlocked(rabbitmq_items:definitions(), rabbitmq_items:items(), rabbitmq_user_record:deployed()) ->
  [unicode:chardata()].
list_unlocked(Definitions, Live, Record) ->
  [["WARNING: user ", Name, " had been locked out by hand. Its declaration has changed, so its old password works ",
      "again. If that has leaked, replace it with npx cdktf-brokers rotate"]
    || {Name, #{items := Items} = User} <- lists:sort(maps:to_list(list_users(Definitions))),
       compare(Name, User, Live, Record) =:= declaration, #{Name := #{items := Deployed}} <- [Record],
       lists:any(fun({Kind, _} = Id) ->
         Kind =/= <<"topic_permissions">> andalso is_map_key(Id, Deployed) andalso not is_map_key(Id, Live)
       end, maps:keys(Items))].

-spec user_id(binary()) -> rabbitmq_items:id().
user_id(Name) -> {<<"users">>, #{<<"name">> => Name}}.
