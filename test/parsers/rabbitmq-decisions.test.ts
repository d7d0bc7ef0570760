/** Runs the Erlang tables of test/decisions, which need the broker image for its compiler. */
import { runErlang } from '../decisions/erlang-table';
import { MEMBER_CASES } from '../decisions/rabbitmq-member-cases';
import { PLACEMENT_CASES } from '../decisions/rabbitmq-placement-cases';
import { REMOVAL_CASES } from '../decisions/rabbitmq-removal-cases';
import { SAFE_TABLES } from '../decisions/rabbitmq-safe-cases';
import { expectOutcome, Outcome } from '../decisions/row';

const CASES = [MEMBER_CASES, PLACEMENT_CASES, REMOVAL_CASES, SAFE_TABLES]
  .flatMap((tables) => Object.entries(tables))
  .flatMap(([command, rows]) => rows.map((row) => ({ command, row })));
let outcomes: readonly Outcome[];

beforeAll(async () => {
  outcomes = await runErlang(CASES.map(({ command, row: [, facts] }) => ({ command, facts })));
});

it.each(CASES.map(({ command, row }, index) => [command, row[0], row, index] as const))(
  '%s: %s',
  (_command, _title, row, index) => {
    expectOutcome(outcomes[index] as Outcome, row);
  },
);
