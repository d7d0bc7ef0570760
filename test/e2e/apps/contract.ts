import { App } from 'cdktf';
import { ImageNames, Images, Secret } from '../../../lib';
import { PairFiles } from '../../../lib/certificates/pair-folder';
import { addOutputs, dockerStack, Place, ServersPlace, serversStack, unreadPair } from './stack';
import { Row, Wanted } from '../contract/row';
import { Product, ROWS } from '../contract/rows';

/** Holds what the contract test varies. */
export interface ContractSettings extends Place, Pick<Wanted, 'front'> {
  readonly product: Product;
  /** @default the product runs on Docker */
  readonly servers?: ServersPlace;
  readonly images?: ImageNames;
  readonly users: readonly string[];
  /** Value of the row's setting. */
  readonly value: number;
  /** Only the nodes see the pairs. @default none */
  readonly tls?: {
    readonly authority: string;
    readonly shown: PairFiles;
    readonly betweenNodes?: PairFiles;
    readonly plain?: boolean;
  };
}

/** Describes the outputs of the stack. */
export interface ContractOutputs {
  readonly endpoint: string;
  readonly administrator: string;
  readonly addresses: readonly string[];
  /** By user, the administrator too. */
  readonly passwords: Readonly<Record<string, string>>;
}

export async function declare(app: App, settings: ContractSettings): Promise<void> {
  declareRow(app, settings, (await ROWS[settings.product]()).ROW);
}

/** Declares the product of `row` with its users and outputs. */
export function declareRow(app: App, settings: ContractSettings, row: Pick<Row, 'declare'>): void {
  const { servers, front } = settings;
  const images = Images.onEngine(settings.images ?? {});
  const { stack, platform } = servers
    ? serversStack(app, servers, images)
    : dockerStack(app, settings, images);
  const users = settings.users.map((name) => [name, Secret.generate(stack, `${name}-password`)] as const);
  const common = { platform, name: `${settings.prefix}-it`, readyTimeoutSeconds: 600 };
  const { product, endpoint } = row.declare(stack, {
    common,
    ...(front && { front }),
    users,
    value: settings.value,
    ...tlsOf(settings),
  });
  const logins = [...users, [product.administratorName, product.administratorPassword] as const];
  const passwords = Object.fromEntries(logins.map(([name, { value }]) => [name, value]));
  const addresses = product.nodes.map(({ address }) => address);
  addOutputs(stack, { endpoint, administrator: product.administratorName, passwords, addresses });
}

function tlsOf({ tls }: ContractSettings): Pick<Wanted, 'tls'> {
  if (tls === undefined) return {};
  const { authority, shown, betweenNodes, ...others } = tls;
  const inner = betweenNodes && { betweenNodes: { ...unreadPair(betweenNodes), authority } };
  return { tls: { ...unreadPair(shown), authority, ...inner, ...others } };
}
