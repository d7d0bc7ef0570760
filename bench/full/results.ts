/** Turns the results of a full cluster into measurements, and compares them with the targets. */
import { Figure, Measurement, Part } from '../report';
import { median } from '../statistics';
import type { Stage } from './product';

/** The names of the steps that have a target or a meaning of their own. */
export const [FILL, AT_REST, STATUS, DIFF] = ['fill', 'at rest', 'status', 'diff'];
export const ROLLING_CHANGE = 'rolling change';
/** How many times as much data the second stage has. */
export const GROWTH = 10;
const MAX_QUERY_GROWTH = 3;

/** What one step has measured at one size. */
export interface Result {
  readonly name: string;
  readonly stage: Stage;
  /** One value per run. Missing if the step has no duration, or did not finish. */
  seconds?: readonly number[];
  peakMiB?: number;
  waitSeconds?: number;
  confirmed?: number;
  lost?: number;
  remark?: string | undefined;
  failure?: string;
}

/** The size of the second stage. */
export interface Size {
  readonly title: string;
  readonly gigabytes: number;
  readonly items: number;
}

/** Formats a result as one line of progress. */
export function formatResult(result: Result): string {
  const { name, stage, seconds, peakMiB, waitSeconds, confirmed, lost, remark, failure } = result;
  const facts = [
    seconds && `${median(seconds).toFixed(1)} s`,
    peakMiB !== undefined && `${peakMiB.toFixed(0)} MiB`,
    waitSeconds !== undefined && `longest wait ${waitSeconds.toFixed(1)} s`,
    confirmed !== undefined && `${confirmed} confirmed, ${lost} lost`,
    remark,
    failure !== undefined && `FAILED: ${failure}`,
  ];
  return `${name}, ${stage}: ${facts.filter(Boolean).join(', ')}`;
}

/** @param kills the containers that were killed for memory */
export function summarise(
  size: Size,
  results: readonly Result[],
  kills: readonly string[],
): Pick<Part, 'measurements' | 'figures' | 'remarks'> {
  const sum = (key: 'confirmed' | 'lost'): number => results.reduce((all, each) => all + (each[key] ?? 0), 0);
  const failures = results.filter(({ failure }) => failure !== undefined);
  const bound = { atMost: 0 };
  const figures = [
    { what: 'failed steps', value: failures.length, bound },
    { what: 'confirmed messages lost', value: sum('lost'), bound },
    { what: 'kills for memory', value: kills.length, bound },
    ...results.filter(({ stage }) => stage === 'full').flatMap((full) => compareSizes(size, full, results)),
  ];
  return {
    measurements: results.flatMap(listMeasurements),
    figures: figures.map((figure) => ({ ...figure, what: `${size.title}: ${figure.what}` })),
    remarks: [
      `${sum('confirmed').toLocaleString('en-US')} numbered messages were confirmed during the operations.`,
      ...results.flatMap(({ name, stage, remark }) =>
        remark === undefined ? [] : `${name}, ${stage}: ${remark}.`,
      ),
      ...failures.map(({ name, stage }) => `${name}, ${stage}: FAILED.`),
      ...kills.map((name) => `${name} ran out of memory.`),
    ],
  };
}

function listMeasurements({ name, stage, seconds, peakMiB, waitSeconds }: Result): Measurement[] {
  const what = `${name}, ${stage}`;
  const all: Measurement[] = [
    { what, unit: 's', values: seconds ?? [] },
    { what: `${what}: longest wait`, unit: 's', values: [waitSeconds ?? []].flat() },
    { what: `${what}: memory`, unit: 'MiB', values: [peakMiB ?? []].flat() },
  ];
  return all.filter(({ values }) => values.length > 0);
}

/** Costs per unit come from the difference between the sizes, which leaves out the fixed cost. */
function compareSizes({ gigabytes, items }: Size, full: Result, results: readonly Result[]): Figure[] {
  const { name } = full;
  const tenth = results.find((each) => each.name === name && each.stage === 'a tenth');
  const added = 1 - 1 / GROWTH;
  if (name === AT_REST) {
    const addedMiB = (full.peakMiB ?? Number.NaN) - (tenth?.peakMiB ?? Number.NaN);
    return [{ what: 'MiB at rest for each million more', value: addedMiB / ((added * items) / 1e6) }];
  }
  if (name === FILL || full.seconds === undefined || tenth?.seconds === undefined) return [];
  const [small, large] = [median(tenth.seconds), median(full.seconds)];
  const growth = { what: `${name}, full / a tenth`, value: large / small };
  if ([STATUS, DIFF].includes(name)) return [{ ...growth, bound: { atMost: MAX_QUERY_GROWTH } }];
  return [
    { ...growth, bound: { atMost: GROWTH } },
    { what: `${name}, seconds for each GB more`, value: (large - small) / (added * gigabytes) },
  ];
}
