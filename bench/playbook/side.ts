/** What both sides of the comparison with Ansible are asked to do. */

/** The declared cluster. Each queue is bound to the exchange `events` by its name. */
export interface Workload {
  readonly users: readonly string[];
  readonly queues: readonly string[];
  /** A setting whose change restarts the brokers. */
  readonly consumerTimeout: number;
}

/** A tool that manages three servers. Its methods throw a BenchError if it fails. */
export interface ISide {
  preview(workload: Workload): Promise<unknown>;
  deploy(workload: Workload): Promise<unknown>;
  /** Resolves to the password of the first user. */
  readPassword(): Promise<string>;
  remove(): void;
}
