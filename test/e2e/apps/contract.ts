import { App } from 'cdktf';
import { ImageNames, Images, Secret } from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';
import { Row } from '../contract/row';
import { Product, ROWS } from '../contract/rows';

/** Holds what the contract test varies. */
export interface ContractSettings extends Place {
  readonly product: Product;
  readonly images?: ImageNames;
  readonly users: readonly string[];
  /** Value of the row's setting. */
  readonly value: number;
}

/** Describes the outputs of the stack. */
export interface ContractOutputs {
  readonly endpoint: string;
  readonly administrator: string;
  /** By user, the administrator too. */
  readonly passwords: Readonly<Record<string, string>>;
}

export async function declare(app: App, settings: ContractSettings): Promise<void> {
  declareRow(app, settings, (await ROWS[settings.product]()).ROW);
}

/** Declares the product of `row` with its users and outputs. */
export function declareRow(app: App, settings: ContractSettings, row: Pick<Row, 'declare'>): void {
  const { stack, platform } = dockerStack(app, settings, Images.onEngine(settings.images ?? {}));
  const users = settings.users.map((name) => [name, Secret.generate(stack, `${name}-password`)] as const);
  const common = { platform, name: `${settings.prefix}-it`, readyTimeoutSeconds: 600 };
  const { product, endpoint } = row.declare(stack, { common, users, value: settings.value });
  const logins = [...users, [product.administratorName, product.administratorPassword] as const];
  const passwords = Object.fromEntries(logins.map(([name, { value }]) => [name, value]));
  addOutputs(stack, { endpoint, administrator: product.administratorName, passwords });
}
