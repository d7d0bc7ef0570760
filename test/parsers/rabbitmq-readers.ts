/** Erlang functions that make a broker read a file, and say what it found. */

/** An Erlang function that prints the result of `check` for each file in a folder, sorted by name. */
export const forEachFile = (check: string): string => `fun(Folder) ->
  Check = ${check},
  lists:map(fun(Path) -> [Check(Path), $\\n] end, lists:sort(filelib:wildcard(Folder ++ "/*")))
end`;

/** Reads a configuration file as the broker does at its start. */
export const CONFIGURATION = `begin
Schemas = filelib:wildcard(filename:dirname(code:lib_dir(rabbit)) ++ "/*/priv/schema/*.schema"),
Schema = cuttlefish_schema:files(Schemas),
fun(Path) ->
  case cuttlefish_conf:files([Path]) of
    {errorlist, Errors} -> io_lib:format("~0tp", [Errors]);
    Settings ->
      case cuttlefish_generator:map(Schema, Settings) of
        {error, Phase, {errorlist, Errors}} -> io_lib:format("~0tp ~0tp", [Phase, Errors]);
        Terms when is_list(Terms) -> "ok"
      end
  end
end end`;

export const LINE = `fun(Path) ->
  case cuttlefish_conf:files([Path]) of
    {errorlist, _} -> "error";
    [] -> "nothing";
    [{Key, Value}] -> [lists:join(".", Key), " = ", Value]
  end
end`;

export const PATTERN = `fun(Path) ->
  {ok, Pattern} = file:read_file(Path),
  case re:compile(Pattern) of
    {ok, _} -> "ok";
    {error, {Reason, _}} -> Reason
  end
end`;

export const ERLANG_TERMS = `fun(Path) ->
  case file:consult(Path) of
    {ok, [Terms]} when is_list(Terms) -> "ok";
    Other -> io_lib:format("~0tp", [Other])
  end
end`;
