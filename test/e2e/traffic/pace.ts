let slowdown = 1;

/** Reduces the message rate of all traffic in this process, to leave CPU for the change under test. */
export function slowDownTraffic(factor: number): void {
  slowdown = factor;
}

/** Scales a number of messages down by the factor of `slowDownTraffic`. */
export const paced = (messages: number): number => Math.ceil(messages / slowdown);
