/** What a product declares for the benchmark of full clusters. */
import { ITrafficClient, Traffic } from '../../test/e2e/traffic/traffic';
import { Cluster } from './cluster';
import { Declaration } from './program';

/** One of the two sizes at which a cluster is measured. */
export type Stage = 'a tenth' | 'full';

/** An operation that is timed under numbered traffic. */
export interface Operation {
  readonly name: string;
  /** Runs before the clock starts. */
  readonly prepare?: () => Promise<unknown>;
  readonly run: (traffic: Traffic) => Promise<unknown>;
  /** Returns a remark for the report, after the clock has stopped. */
  readonly observe?: () => Promise<string>;
}

/** The data, clients and operations of one deployed cluster. */
export interface IWorkload {
  readonly operations: readonly Operation[];
  /** Restarts all brokers as an operator would without this library. */
  readonly restartByScript?: () => Promise<void>;
  /** Adds data until the cluster holds `share` of the product's size. Returns how many items it must hold. */
  fill(share: number): Promise<number>;
  /** Counts the items of `fill` that still exist. */
  count(): Promise<number>;
  createTrafficClient(): ITrafficClient;
  /** Starts the clients that run beside all operations. */
  startLoad?(share: number): Promise<void>;
  /** Stops those clients, if any are running. May return a remark for the report. */
  stopLoad?(): string | undefined;
}

/** A product at production size. */
export interface FullProduct extends Declaration {
  readonly title: string;
  /** Matches the names of the containers that hold the data. */
  readonly servers: RegExp;
  /** The payload at full size, without replicas. */
  readonly gigabytes: number;
  /** The waiting messages or keys at full size. */
  readonly items: number;
  /** Describes the data and the operations at `factor` times the full size. */
  describe(factor: number): readonly string[];
  createWorkload(cluster: Cluster, factor: number): Promise<IWorkload>;
}

/** Returns `share` of `amount` as a whole number, and at least 1. */
export function scale(amount: number, share: number): number {
  return Math.max(Math.round(amount * share), 1);
}

/** Formats `share` of `amount` for a description. */
export function formatScaled(amount: number, share: number): string {
  return scale(amount, share).toLocaleString('en-US');
}
