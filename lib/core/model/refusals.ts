import { ErrorSubject, ValidationError } from './errors';

/** Limits the refusals in one error to about two screens. */
const MOST_SHOWN = 40;
/** Most characters of one refusal in a list. A longer one loses its middle, and keeps rule and way out. */
const MOST_CHARACTERS = 500;

/** Lists several refusals, and keeps them apart for a `Refusals` further out. */
class RefusalList extends ValidationError {
  public constructor(
    subject: ErrorSubject,
    public readonly problems: readonly string[],
  ) {
    const shown = problems.slice(0, MOST_SHOWN).map((problem) => `- ${shortened(problem)}`);
    const more = problems.length > MOST_SHOWN ? [`and ${problems.length - MOST_SHOWN} more`] : [];
    super(subject, [`${problems.length} refusals:`, ...shown, ...more].join('\n  '));
  }
}

/** Collects the refusals of a user's file or settings. One error then lists all refusals. */
export class Refusals {
  /**
   * Runs `work`, and then throws what it has refused. One refusal reads like any `ValidationError`.
   * @param within an outer collection takes the refusals instead, so that its later checks run too
   * @throws ValidationError that lists the refusals in their order, each once
   */
  public static gather<Result>(
    within: ErrorSubject | Refusals,
    work: (refusals: Refusals) => Result,
  ): Result {
    if (within instanceof Refusals) return work(within);
    const refusals = new Refusals(within);
    const [result] = refusals.each([refusals], work);
    const [first, ...others] = refusals.errors.values();
    if (others.length > 0) throw new RefusalList(within, [...refusals.errors.keys()]);
    if (first !== undefined) throw first;
    return result as Result;
  }

  /** By problem. */
  private readonly errors = new Map<string, ValidationError>();

  private constructor(public readonly subject: ErrorSubject) {}

  /** Notes a refusal. @param problem lower case, with the value got and the way out */
  public add(problem: string): void {
    this.errors.set(problem, new ValidationError(this.subject, problem));
  }

  /** Runs `check`, and notes its `ValidationError`. Returns its result, or nothing if it refuses. */
  public attempt<Result>(check: () => Result): Result | undefined {
    return this.each([check], (each) => each())[0];
  }

  /** Runs `check` on each item, and notes each `ValidationError`. Returns the results of the others. */
  public each<Item, Result>(items: readonly Item[], check: (item: Item) => Result): Result[] {
    return items.flatMap((item) => {
      try {
        return [check(item)];
      } catch (error) {
        if (!(error instanceof ValidationError)) throw error;
        this.note(error);
        return [];
      }
    });
  }

  private note(error: ValidationError): void {
    if (error instanceof RefusalList) {
      for (const problem of error.problems) this.add(problem);
      return;
    }
    const { message: start } = new ValidationError(this.subject, '');
    const { message } = error;
    this.errors.set(message.startsWith(start) ? message.slice(start.length) : message, error);
  }
}

function shortened(problem: string): string {
  const half = MOST_CHARACTERS / 2;
  return problem.length > MOST_CHARACTERS ? `${problem.slice(0, half)} … ${problem.slice(-half)}` : problem;
}
