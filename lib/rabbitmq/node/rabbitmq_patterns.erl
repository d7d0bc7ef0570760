%% Compares the regular expressions of permissions. agent/permission-patterns.ts has the same rules.
-module(rabbitmq_patterns).
-export([intersect/2]).

%% Stands for any character, since no pattern names it.
-define(FILLER, <<1>>).
-define(MAX_NAME_BYTES, 255).
-define(MAX_EXAMPLES, 10000).

%% One way to match a pattern. `any` is any string.
-type example() :: [binary() | any | start | stop].

%% Returns a pattern that allows only what both allow. It is one of the two if that can be shown.
-spec intersect(binary(), binary()) -> binary().
intersect(Running, Declared) ->
  Suffix = <<"(?=.*(?:", Declared/binary, "))">>,
  Both = <<"^(?=.*(?:", Running/binary, "))", Suffix/binary>>,
  case covers(Running, Declared) of
    true -> Declared;
    false ->
      IsNarrower = covers(Declared, Running) orelse ends_with(Running, Suffix),
      case IsNarrower orelse element(1, re:compile(Both)) =/= ok of true -> Running; false -> Both end
  end.

%% Returns true only if `Wide` is known to match every name that `Narrow` matches.
-spec covers(binary(), binary()) -> boolean().
covers(Wide, Narrow) when Narrow =:= Wide; Narrow =:= <<>>; Narrow =:= <<"^$">> -> true;
%% A broker reads an empty pattern as `^$`.
covers(<<>>, _) -> false;
covers(Wide, Narrow) ->
  binary:longest_common_prefix([Wide, <<Narrow/binary, "|">>]) > byte_size(Narrow) orelse
    ends_with(Wide, <<"|", Narrow/binary>>) orelse matches_examples(Wide, <<".*">>) orelse
    matches_examples(Wide, Narrow).

-spec ends_with(binary(), binary()) -> boolean().
ends_with(Text, Suffix) -> binary:longest_common_suffix([Text, Suffix]) =:= byte_size(Suffix).

%% A pattern with a negation may match the filler, and still exclude other characters.
-spec matches_examples(binary(), binary()) -> boolean().
matches_examples(Wide, Narrow) ->
  try
    {ok, Compiled} = re:compile(Wide),
    HasNegation = re:run(Wide, "\\[\\^|\\(\\?<?!|\\\\[A-Z]") =/= nomatch,
    {match, Tokens} = re:run(Narrow, "\\\\\\W|\\(\\?:|\\.[*+]|.", [global, dotall, {capture, first, binary}]),
    {Examples, []} = parse(lists:append(Tokens), [[]]),
    lists:all(fun(Name) ->
      re:run(Name, Compiled) =/= nomatch andalso not (HasNegation andalso binary:match(Name, ?FILLER) =/= nomatch)
    end, lists:flatmap(fun list_names/1, Examples))
  catch error:_ -> false
  end.

%% Reads alternatives up to a closing parenthesis. Fails on anything but text, anchors, groups and dots.
-spec parse([binary()], [example()]) -> {[example()], [binary()]}.
parse([<<"|">> | Rest], Examples) ->
  {Others, Left} = parse(Rest, [[]]),
  {Examples ++ Others, Left};
parse([Open | Rest], Examples) when Open =:= <<"(">>; Open =:= <<"(?:">> ->
  {Inner, [<<")">> | Left]} = parse(Rest, [[]]),
  true = length(Examples) * length(Inner) =< ?MAX_EXAMPLES,
  parse(Left, [Before ++ Each || Before <- Examples, Each <- Inner]);
parse([Token | Rest], Examples) when Token =/= <<")">> -> parse(Rest, [Each ++ read_token(Token) || Each <- Examples]);
parse(Left, Examples) -> {Examples, Left}.

-spec read_token(binary()) -> example().
read_token(<<"^">>) -> [start];
read_token(<<"$">>) -> [stop];
read_token(<<".">>) -> [?FILLER];
read_token(<<".*">>) -> [any];
read_token(<<".+">>) -> [?FILLER, any];
read_token(<<"\\", Character/binary>>) when Character =/= <<>> -> [Character];
read_token(Character) -> nomatch = re:run(Character, "[\\\\*+?\\[{]"), [Character].

%% No queue or exchange has an empty name in a permission check.
-spec list_names(example()) -> [binary()].
list_names(Example) ->
  Parts = [any || not lists:member(start, Example)] ++ Example ++ [any || not lists:member(stop, Example)],
  lists:usort([iolist_to_binary([case Part of any -> binary:copy(?FILLER, Count); _ -> Part end
      || Part <- Parts, Part =/= start, Part =/= stop])
    || Count <- [0, 1, ?MAX_NAME_BYTES]]) -- [<<>>].
