/**
 * `make` that keeps its last answer for as long as it is asked for the same: a synth asks many times for a group that has not
 * changed.
 * @param same whether two inputs are the same; by default that is one object
 */
export function keepingLast<Input, Answer>(
  make: (input: Input) => Answer,
  same: (one: Input, other: Input) => boolean = Object.is,
): (input: Input) => Answer {
  let last: { readonly input: Input; readonly answer: Answer } | undefined;
  return (input) => {
    if (last === undefined || !same(last.input, input)) last = { input, answer: make(input) };
    return last.answer;
  };
}
