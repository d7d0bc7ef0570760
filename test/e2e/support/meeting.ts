/**
 * A barrier: callers wait until the expected number has arrived. Code that never runs concurrently blocks
 * here forever.
 */
export class Meeting {
  private arrived = 0;
  private open: () => void = () => undefined;
  private readonly opened = new Promise<void>((resolve) => (this.open = resolve));

  constructor(private readonly expected: number) {}

  arrive(): Promise<void> {
    this.arrived += 1;
    if (this.arrived >= this.expected) this.open();
    return this.opened;
  }
}
