/** Estimates the monthly price of a stack, from the cloud's price API. */
import { omitUndefined } from '../../../core/model/options/options';
import { alignColumns } from '../../../core/model/text/columns';
import { CloudError, Parameters } from '../api/cloud-api';
import { Account, describeError, distinct } from './account';
import { WantedDisk, WantedMachine } from './request';

const HOURS_A_MONTH = 730;
/** Resources whose price depends on their traffic. */
const BY_TRAFFIC: Readonly<Record<string, string>> = {
  alicloud_slb_load_balancer: 'classic load balancer',
  alicloud_nlb_load_balancer: 'network load balancer',
  alicloud_nat_gateway: 'NAT gateway',
  alicloud_eip_address: 'elastic IP address',
  alicloud_pvtz_zone: 'private DNS zone',
  alicloud_ecs_auto_snapshot_policy: 'snapshots',
  alicloud_oss_bucket: 'OSS bucket',
};

/** Resources with an hourly fee that the price API of ECS does not know. */
const WITH_UNKNOWN_FEE = ['alicloud_nlb_load_balancer', 'alicloud_nat_gateway', 'alicloud_eip_address'];
const MONTHS_A_YEAR = 12;

interface Price {
  readonly monthly: number;
  readonly currency: string;
}

/** See "DescribePrice" in the ECS API reference. */
interface EcsPrice {
  readonly TradePrice: number;
  readonly Currency: string;
}

/** A kind of resource, and the request for its unit price. */
interface Item {
  readonly title: string;
  readonly ask: () => Promise<Price | undefined>;
}

/** Returns a table of monthly prices, followed by notes on what it leaves out. */
export async function priceTable(account: Account): Promise<string> {
  const items = itemsOf(account);
  const problems = new Set<string>();
  const recordProblem = (error: unknown): undefined => {
    if (!(error instanceof CloudError)) throw error;
    problems.add(describeError(error));
  };
  const rows = await Promise.all(
    distinct(items, ({ title }) => title).map(async (title) => {
      const alike = items.filter((each) => each.title === title);
      return { title, count: alike.length, price: await alike[0]?.ask().catch(recordProblem) };
    }),
  );
  const paidAtOnce = await describeSubscriptions(account, recordProblem);
  const priced = rows.flatMap(({ count, price }) =>
    price ? [{ ...price, monthly: count * price.monthly }] : [],
  );
  const total = priced.reduce((sum, { monthly }) => sum + monthly, 0);
  const table = [
    ['COUNT', 'RESOURCE', 'PER MONTH'],
    ...rows.map(({ title, count, price }) => [
      String(count),
      title,
      price ? formatAmount(count * price.monthly, price.currency) : 'not known',
    ]),
    ...(priced.length === 0
      ? []
      : [
          [
            '',
            priced.length < rows.length ? 'at least' : 'total, about',
            formatAmount(total, priced[0]?.currency),
          ],
        ]),
  ];
  const byTraffic = distinct(account.resources, ({ type }) => BY_TRAFFIC[type]);
  return [
    ...alignColumns(table, { right: [0, 2] }),
    ...paidAtOnce,
    ...(byTraffic.length === 0 ? [] : [`Further charges depend on use: ${byTraffic.join(', ')}.`]),
    ...[...problems].sort().map((problem) => `A price is not known, since ${problem.replace(/\.?$/, '.')}`),
  ].join('\n');
}

function formatAmount(sum: number, currency = ''): string {
  return `${Math.round(sum).toLocaleString('en')} ${currency}`;
}

/** Says what the next deploy pays in advance, for new machines and for those that it converts. */
async function describeSubscriptions(
  account: Account,
  recordProblem: (error: unknown) => undefined,
): Promise<readonly string[]> {
  const bought = account.request.machines.filter(
    ({ name, payment }) =>
      payment === 'subscription' && !account.own.some((each) => each.name === name && each.isSubscription),
  );
  const describeTerm = ({ term: { period, unit } = {} }: WantedMachine): string =>
    period === undefined || unit === undefined ? 'an unknown time' : countOf(period, unit.toLowerCase());
  const lines = distinct(bought, describeTerm).map(async (term) => {
    const machines = bought.filter((each) => describeTerm(each) === term);
    const prices = await Promise.all(machines.map((each) => priceOfTerm(account, each).catch(recordProblem)));
    const sum = prices.reduce((all, price) => all + (price?.TradePrice ?? NaN), 0);
    const paid = Number.isNaN(sum) ? 'an amount that is not known' : formatAmount(sum, prices[0]?.Currency);
    return `Paid at once by the deploy: ${paid}, for ${countOf(machines.length, 'machine')} and ${term}.`;
  });
  return Promise.all(lines);
}

/** Asks for the whole term, which may have a discount. The API takes more than nine months as years. */
async function priceOfTerm(account: Account, machine: WantedMachine): Promise<EcsPrice | undefined> {
  const { period, unit } = machine.term ?? {};
  const parameters = describeMachine(machine);
  if (period === undefined || unit === undefined || parameters === undefined) return undefined;
  const isInYears = unit === 'Month' && period % MONTHS_A_YEAR === 0;
  return askEcs(account, {
    ...parameters,
    ...(isInYears
      ? { PriceUnit: 'Year', Period: period / MONTHS_A_YEAR }
      : { PriceUnit: unit, Period: period }),
  });
}

function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

function itemsOf(account: Account): readonly Item[] {
  const { machines } = account.request;
  return [
    ...machines.map((machine) => ({
      title: `${machine.type ?? 'instance'}, ${machine.payment}, with a system disk of ${diskTitle(machine.systemDisk)}`,
      ask: async () => {
        const parameters = describeMachine(machine);
        return parameters && ecsPrice(account, parameters);
      },
    })),
    ...machines.flatMap(({ dataDisk: disk, zone }) =>
      disk === undefined
        ? []
        : [
            {
              title: `data disk of ${diskTitle(disk)}`,
              ask: async () =>
                disk.size === undefined
                  ? undefined
                  : ecsPrice(account, { ResourceType: 'disk', ZoneId: zone, DataDisk: [diskOf(disk)] }),
            },
          ],
    ),
    ...account.resources
      .filter(({ type }) => type === 'alicloud_slb_load_balancer')
      .map(({ values: { load_balancer_spec: spec } }) => ({
        title: `classic load balancer${typeof spec === 'string' ? ` ${spec}` : ''}, without traffic`,
        ask: () => balancerPrice(account, spec),
      })),
    ...account.resources
      .filter(({ type }) => WITH_UNKNOWN_FEE.includes(type))
      .map(({ type }) => ({
        title: `${BY_TRAFFIC[type] ?? type}, without traffic`,
        ask: () => Promise.resolve(undefined),
      })),
  ];
}

function diskTitle({ size, category, performanceLevel }: WantedDisk): string {
  return [size === undefined ? 'unknown size' : `${size} GiB`, category ?? [], performanceLevel ?? []]
    .flat()
    .join(' ');
}

function diskOf({ size, category, performanceLevel }: WantedDisk): Parameters {
  return omitUndefined({ Size: size, Category: category, PerformanceLevel: performanceLevel });
}

function describeMachine({ type, zone, payment, systemDisk }: WantedMachine): Parameters | undefined {
  if (type === undefined || systemDisk.size === undefined) return undefined;
  const ofDisk = Object.entries(diskOf(systemDisk)).map(
    ([name, value]) => [`SystemDisk.${name}`, value] as const,
  );
  return {
    ...{ ResourceType: 'instance', InstanceType: type, ZoneId: zone, ...Object.fromEntries(ofDisk) },
    ...(payment === 'subscription' && { PriceUnit: 'Month', Period: 1 }),
    ...(payment === 'spot' && { SpotStrategy: 'SpotAsPriceGo' }),
  };
}

async function askEcs({ api }: Account, parameters: Parameters): Promise<EcsPrice | undefined> {
  const { PriceInfo } = (await api('ecs').request('DescribePrice', { PriceUnit: 'Hour', ...parameters })) as {
    readonly PriceInfo?: { readonly Price?: EcsPrice };
  };
  return PriceInfo?.Price;
}

async function ecsPrice(account: Account, parameters: Parameters): Promise<Price | undefined> {
  const price = await askEcs(account, parameters);
  const periods = parameters['PriceUnit'] === 'Month' ? 1 : HOURS_A_MONTH;
  return price && { monthly: periods * price.TradePrice, currency: price.Currency };
}

/** Adds up the hourly parts of the price. See "GetPrice" of the Cloud Control API. */
async function balancerPrice({ api, request }: Account, spec: unknown): Promise<Price | undefined> {
  const size = spec === undefined ? { InstanceChargeType: 'PayByCLCU' } : { LoadBalancerSpec: spec };
  const { price } = (await api('cloudcontrol').read(
    'GetPrice',
    '/api/v1/providers/aliyun/products/SLB/price/LoadBalancer',
    {
      regionId: request.region,
      resourceAttributes: JSON.stringify({ PaymentType: 'PayAsYouGo', AddressType: 'intranet', ...size }),
    },
  )) as {
    readonly price?: {
      readonly currency: string;
      readonly moduleDetails?: readonly {
        readonly priceType?: string;
        readonly costAfterDiscount?: number;
      }[];
    };
  };
  const hourly = (price?.moduleDetails ?? []).filter(({ priceType }) => priceType === 'Hour');
  if (price === undefined || hourly.length === 0) return undefined;
  const sum = hourly.reduce((all, { costAfterDiscount = 0 }) => all + costAfterDiscount, 0);
  return { monthly: HOURS_A_MONTH * sum, currency: price.currency };
}
