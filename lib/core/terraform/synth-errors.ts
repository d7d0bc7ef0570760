import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { ValidationError } from '../model/errors';
import { findStack } from './addresses';

const shortened = new WeakSet<TerraformStack>();

/**
 * Makes the stack of `construct` throw each `ValidationError` of its synth without a stack trace.
 * Such a trace names no line of the user's program. An error at construction does, and keeps its trace.
 */
export function shortenSynthErrors(construct: IConstruct): void {
  const stack = findStack(construct);
  if (stack === undefined || shortened.has(stack)) return;
  shortened.add(stack);
  // cdktf resolves all tokens in `prepareStack`, before it runs any validation.
  const prepare = stack.prepareStack.bind(stack);
  stack.prepareStack = () => {
    withoutTrace(prepare);
  };
  const { synthesizer } = stack;
  stack.synthesizer = {
    synthesize: (session) => {
      withoutTrace(() => {
        synthesizer.synthesize(session);
      });
    },
  };
}

function withoutTrace(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (error instanceof ValidationError) error.stack = `${error.name}: ${error.message}`;
    throw error;
  }
}
