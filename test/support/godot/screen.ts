// Plays a Godot game as a person does: reads its screen, clicks its controls and presses keys.
//
// `screen_probe.gd` reports what the screen shows. SCREENSHOTS may name a folder for pictures.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { startGodot } from '../godot.ts';
import { waitUntil } from '../wait-until.ts';

const WINDOW = { width: 960, height: 540 };

export interface Screen {
  readonly texts: readonly { readonly text: string; readonly x: number; readonly y: number }[];
  readonly bars: readonly { readonly name: string; readonly x: number; readonly y: number; readonly health: number }[];
  readonly frame: number;
}

/** Runs the main scene of a project. `changed` replaces some of its files. */
export async function openScreen(t: TestContext, project: string, changed: Readonly<Record<string, string>>) {
  const settings = readFileSync(join(project, 'project.godot'), 'utf8');
  const files = {
    ...changed,
    'screen_probe.gd': readFileSync(join(import.meta.dirname, 'screen_probe.gd')),
    'project.godot': `${settings}\n[autoload]\nScreenProbe="*res://screen_probe.gd"\n`,
  };
  const godot = await startGodot(t, { project, files, window: WINDOW });
  const page = godot.page ?? assert.fail('a window has a page');
  let last: Screen | undefined;
  t.after(() => void (t.passed || t.diagnostic(`The game last showed ${JSON.stringify(last)}`)));
  const screen = async () => (last = (await godot.ask(null)) as Screen);
  const find = async (text: string) => (await screen()).texts.find((each) => each.text.includes(text));
  const shows = (text: string) => waitUntil(`the game shows "${text}"`, () => find(text));
  /** Godot takes input once a frame, and a hidden form takes none. */
  async function nextFrames(count = 2): Promise<void> {
    const { frame } = await screen();
    await waitUntil('frames pass', async () => (await screen()).frame >= frame + count);
  }
  async function click(text: string): Promise<void> {
    const exactly = async () => (await screen()).texts.find((each) => each.text === text);
    await waitUntil(`the game has "${text}"`, exactly);
    await nextFrames();
    const { x, y } = (await exactly()) ?? assert.fail(text);
    await page.mouse.click(x, y);
    await nextFrames();
  }
  return {
    godot,
    keyboard: page.keyboard,
    screen,
    find,
    shows,
    click,
    nextFrames,
    figure: (name: string) =>
      waitUntil(`${name} is in sight`, async () => (await screen()).bars.find((each) => each.name === name)),
    async fill(field: string, text: string) {
      await click(field);
      await page.keyboard.press('Control+a');
      await nextFrames();
      await page.keyboard.type(text);
      await nextFrames();
    },
    async photograph(name: string) {
      const folder = process.env['SCREENSHOTS'];
      const picture = String(await godot.ask('picture'));
      if (folder !== undefined) writeFileSync(join(folder, `${name}.png`), picture, 'base64');
    },
  };
}
