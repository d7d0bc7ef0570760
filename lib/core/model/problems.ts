import { ValidationError } from './errors';

/** Problem that `work` runs into, as a construct tells it at synth; none where it ends well. @throws what is no `ValidationError` */
export function problemsIn(work: () => unknown): string[] {
  try {
    work();
    return [];
  } catch (error) {
    if (error instanceof ValidationError) return [error.message];
    throw error;
  }
}
