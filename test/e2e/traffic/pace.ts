let slowdown = 1;

/** Lets all traffic of this process send fewer messages, which leaves the CPU to the change under test. */
export function slowDownTraffic(factor: number): void {
  slowdown = factor;
}

/** Scales a number of messages to the pace of this process. */
export const paced = (messages: number): number => Math.ceil(messages / slowdown);
