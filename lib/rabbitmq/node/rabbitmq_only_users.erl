%% Chooses what `rotate` and `repair --user` apply; see `ONLY_USERS` in `GroupSpec.repairCommand`.
%% agent/only-users.ts has the same rules.
-module(rabbitmq_only_users).
-export([select_access/3, select_links/3]).
-import(rabbitmq_items, [part/2]).
-import(rabbitmq_user_record, [owner_of/1]).

%% Selects the items of `Users`. A vhost or an exchange that was deleted by hand stays deleted.
-spec select_access([binary()], rabbitmq_items:items(), rabbitmq_items:items()) -> rabbitmq_items:items().
select_access(Users, Declared, Live) ->
  maps:filter(fun({_, Names} = Id, _) ->
    lists:member(owner_of(Id), Users) andalso case Names of
      #{<<"vhost">> := Vhost, <<"exchange">> := Name} ->
        is_map_key({<<"exchanges">>, #{<<"vhost">> => Vhost, <<"name">> => Name}}, Live);
      #{<<"vhost">> := Vhost} -> is_map_key({<<"vhosts">>, #{<<"name">> => Vhost}}, Live);
      _ -> true
    end
  end, Declared).

%% Selects the running shovels and upstreams that log in with a rotated password, and changes only their URIs.
-spec select_links([binary()], rabbitmq_items:items(), rabbitmq_items:items()) -> rabbitmq_items:items().
select_links(Users, Declared, Live) ->
  Logins = [<<"//", User/binary, ":">> || User <- Users] ++ [<<":", Password/binary, "@">>
    || User <- Users, #{<<"password">> := Password} <- [maps:get({<<"users">>, #{<<"name">> => User}}, Declared, #{})]],
  HasLogin = fun(_, Value) ->
    lists:any(fun(Uri) -> is_binary(Uri) andalso binary:match(decode(Uri), Logins) =/= nomatch end,
      lists:flatten([Value]))
  end,
  maps:from_list([{Id, Item#{<<"value">> := Next}}
    || {{<<"parameters">>, _} = Id, Item} <- maps:to_list(Declared), #{Id := #{<<"value">> := #{} = Running}} <- [Live],
       Next <- [maps:merge(Running, maps:filter(HasLogin, part(<<"value">>, Item)))], Next /= Running]).

-spec decode(binary()) -> binary().
decode(Uri) ->
  iolist_to_binary([case Part of <<"%", Hex:2/binary>> -> binary_to_integer(Hex, 16); _ -> Part end
    || Part <- re:split(Uri, "(%[0-9A-Fa-f]{2})")]).
