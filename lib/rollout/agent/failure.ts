import { RollOutError } from '../rules/control';

/**
 * Ends an agent that has failed, with what a person needs to know.
 * @param stack whose hosts may be left half-way; absent where none was touched
 */
export function fail(error: unknown, stack?: string): void {
  console.error(error instanceof RollOutError ? error.message : error);
  if (stack !== undefined) console.error(`How each host stands: npx cdktf-brokers status ${stack}`);
  process.exitCode = 1;
}
