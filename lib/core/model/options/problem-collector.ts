import { ErrorSubject, ValidationError } from '../errors';

/** Limits the problems in one error to about two screens. */
const MAX_SHOWN_PROBLEMS = 40;
/** The maximum length of one listed problem. A longer one is cut in the middle, keeping rule and fix. */
const MAX_PROBLEM_CHARACTERS = 500;

/** An error with several problems. It keeps them separate for an enclosing collector. */
class ProblemList extends ValidationError {
  /** Private, because Node prints the properties of an error after its message. */
  readonly #problems: readonly string[];

  public constructor(subject: ErrorSubject, problems: readonly string[]) {
    const shown = problems.slice(0, MAX_SHOWN_PROBLEMS).map((problem) => `- ${shortenProblem(problem)}`);
    const more =
      problems.length > MAX_SHOWN_PROBLEMS ? [`and ${problems.length - MAX_SHOWN_PROBLEMS} more`] : [];
    super(subject, [`${problems.length} problems:`, ...shown, ...more].join('\n  '));
    this.#problems = problems;
  }

  public get problems(): readonly string[] {
    return this.#problems;
  }
}

/** Collects the problems in a user's file or settings, so that one error can list them all. */
export class Problems {
  /**
   * Runs `work`, then throws the problems that it collected. A single problem is an ordinary
   * `ValidationError`.
   * @param within an enclosing collector receives the problems instead, so that its later checks also run
   * @throws ValidationError that lists each problem once, in order
   */
  public static gather<Result>(
    within: ErrorSubject | Problems,
    work: (collector: Problems) => Result,
  ): Result {
    if (within instanceof Problems) return work(within);
    const collector = new Problems(within);
    const [result] = collector.checkEach([collector], work);
    const [first, ...others] = collector.errors.values();
    if (others.length > 0) throw new ProblemList(within, [...collector.errors.keys()]);
    if (first !== undefined) throw first;
    return result as Result;
  }

  /** By problem. */
  private readonly errors = new Map<string, ValidationError>();

  private constructor(public readonly subject: ErrorSubject) {}

  /**
   * Records a problem.
   * @param problem the rule, the actual value and the fix, starting in lower case
   */
  public add(problem: string): void {
    this.errors.set(problem, new ValidationError(this.subject, problem));
  }

  /** Runs `check` and records its `ValidationError`. Returns its result, or undefined if it failed. */
  public attempt<Result>(check: () => Result): Result | undefined {
    return this.checkEach([check], (each) => each())[0];
  }

  /** Runs `check` on each item and records each `ValidationError`. Returns the results of the valid items. */
  public checkEach<Item, Result>(items: readonly Item[], check: (item: Item) => Result): Result[] {
    return items.flatMap((item) => {
      try {
        return [check(item)];
      } catch (error) {
        if (!(error instanceof ValidationError)) throw error;
        this.recordError(error);
        return [];
      }
    });
  }

  private recordError(error: ValidationError): void {
    if (error instanceof ProblemList) {
      for (const problem of error.problems) this.add(problem);
      return;
    }
    const { message: start } = new ValidationError(this.subject, '');
    const { message } = error;
    this.errors.set(message.startsWith(start) ? message.slice(start.length) : message, error);
  }
}

function shortenProblem(problem: string): string {
  const half = MAX_PROBLEM_CHARACTERS / 2;
  return problem.length > MAX_PROBLEM_CHARACTERS
    ? `${problem.slice(0, half)} … ${problem.slice(-half)}`
    : problem;
}
