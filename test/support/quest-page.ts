// Plays the example game's page in a browser, at 1280 x 720. `QUEST_PICTURES=folder` saves a picture of each stage.
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { openBrowser, openWindow, type Window } from './browser.ts';
import type { Ending } from './players.ts';

export const GAME: string = join(import.meta.dirname, '../../examples/quest');
const PICTURES = process.env['QUEST_PICTURES'];
/** The processor paints each frame, so the browser gets only a few a second. */
const FEW_FRAMES = 'window.requestAnimationFrame = (draw) => setTimeout(() => draw(performance.now()), 120)';

export async function openGame(t: Ending, address: string): Promise<Window> {
  const opened = await openWindow(await openBrowser(t), 'about:blank');
  await opened.page.addInitScript(FEW_FRAMES);
  await opened.page.setViewportSize({ width: 1280, height: 720 });
  await opened.page.goto(address);
  return opened;
}

export const press = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('button', { name, exact: true }).first().click();
export const sees = (page: Page, id: string, text: string | RegExp): Promise<void> =>
  page.locator(`#${id}`, { hasText: text }).waitFor();

export async function picture(page: Page, name: string): Promise<void> {
  if (PICTURES !== undefined) await page.screenshot({ path: join(PICTURES, `${name}.png`) });
}
