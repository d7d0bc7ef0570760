/** A clock that jumps to the next pending timer once nothing else is left to do. */
export class FakeClock {
  private time = 0;
  private readonly sleepers: { readonly at: number; readonly wake: () => void }[] = [];

  public now(): number {
    return this.time;
  }

  public pause(milliseconds: number): Promise<void> {
    return new Promise((resolve) => {
      this.sleepers.push({ at: this.time + milliseconds, wake: resolve });
      if (this.sleepers.length === 1) setImmediate(this.jump);
    });
  }

  private readonly jump = (): void => {
    this.sleepers.sort((one, other) => one.at - other.at);
    const next = this.sleepers.shift();
    if (next === undefined) return;
    this.time = Math.max(this.time, next.at);
    next.wake();
    if (this.sleepers.length > 0) setImmediate(this.jump);
  };
}
