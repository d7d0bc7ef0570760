import { appendFileSync, writeFileSync } from 'node:fs';

/** Keeps the output of a walk in a file, with the time of each line. */
export class WalkLog {
  private lines: string[] = [];

  public constructor(public readonly file: string) {
    writeFileSync(file, '');
  }

  /** The output since the last heading. */
  public get section(): string {
    return this.lines.join('\n');
  }

  public begin(heading: string): void {
    this.lines = [];
    this.write(`=== ${heading}`);
  }

  public write(text: string): void {
    if (text.trim() === '') return;
    const line = `${new Date().toISOString().slice(11, 21)} ${text.trimEnd()}`;
    this.lines.push(line);
    appendFileSync(this.file, `${line}\n`);
  }
}
