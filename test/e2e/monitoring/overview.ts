import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Locator, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { DashboardAccess, launchChromium } from './dashboard';

const SCREENS = { phone: { width: 360, height: 740 }, desktop: { width: 1040, height: 600 } };

/** The overview page in Chromium. It refreshes itself, and closes at the end of the test. */
export class Overview {
  public static async open({ url, ...httpCredentials }: DashboardAccess): Promise<Overview> {
    const browser = await launchChromium();
    onTestFinished(() => browser.close());
    const page = await (await browser.newContext({ httpCredentials, deviceScaleFactor: 1.5 })).newPage();
    page.setDefaultTimeout(180_000);
    await page.goto(url);
    return new Overview(page);
  }

  private constructor(public readonly page: Page) {}

  /** Waits until the page, or the section of `cluster`, shows `text`. */
  public async expectText(text: string | RegExp, cluster?: string): Promise<void> {
    const part = cluster === undefined ? this.page.locator('main') : this.sectionOf(cluster);
    await expect.poll(() => part.innerText(), { timeout: 240_000, interval: 1000 }).toMatch(text);
  }

  /** Presses the first Copy button of `cluster`, and resolves to what another tab then pastes. */
  public async copyCommand(cluster: string): Promise<string> {
    await this.sectionOf(cluster).getByRole('button').first().click();
    const other = await this.page.context().newPage();
    await other.setContent('<textarea></textarea>');
    await other.locator('textarea').press('ControlOrMeta+V');
    const pasted = await other.locator('textarea').inputValue();
    await other.close();
    return pasted;
  }

  /** Expects that the page fits each screen, and saves screenshots in the temporary folder. */
  public async expectToFit(name: string): Promise<void> {
    for (const [screen, size] of Object.entries(SCREENS)) {
      const path = join(tmpdir(), `${name}-${screen}.png`);
      await this.page.setViewportSize(size);
      await this.page.screenshot({ path, fullPage: true });
      console.log(`the overview is in ${path}`);
      expect(await this.page.evaluate('document.documentElement.scrollWidth')).toBe(size.width);
    }
  }

  /** Reads the cells after the name in the cluster's row, as a desktop shows them. */
  public async readRow(cluster: string): Promise<readonly string[]> {
    return this.page.locator(`nav tr:has(a[href="#cluster-${cluster}"]) td`).allTextContents();
  }

  public sectionOf(cluster: string): Locator {
    return this.page.locator(`#cluster-${cluster}`);
  }
}
