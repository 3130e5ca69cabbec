// The staff console in a real browser: a world to open it on, a person with a role, and checks for each page.
//
// Set CONSOLE_PICTURES to a folder, and `inspect` also saves a wide, a narrow and a dark screenshot there.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { AxeResults } from 'axe-core';
import type { Browser, Locator, Page } from 'playwright-core';
import { openBrowser, openWindow, type Window } from './browser.ts';
import { devProject } from './dev-project.ts';
import { freeBasePort } from './free-base-port.ts';
import { runCommand } from './program.ts';
import { allUp, folderOf, until, type Up, up } from './real-world.ts';
import { studioFolder } from './studio-folder.ts';
import { waitUntil } from './wait-until.ts';

const PICTURES = process.env['CONSOLE_PICTURES'];
const AXE = fileURLToPath(import.meta.resolve('axe-core/axe.min.js'));
const WIDE = { width: 1280, height: 800 };
const NARROW = { width: 390, height: 800 };

export interface ConsoleWorld {
  /** Without a key. */
  readonly address: string;
  /** Players connect here. */
  readonly gateway: string;
  readonly browser: Browser;
  /** Runs a command as the operator, and returns what it prints. */
  command(...words: readonly string[]): Promise<string>;
}

/** Runs `bluemarble dev` on the text of a world file. `words` are further options of `dev`. */
export async function devConsole(t: TestContext, source: string, ...words: readonly string[]): Promise<ConsoleWorld> {
  const project = await devProject(t, source);
  const ready = await project.run(...words).next('ready');
  const browser = await openBrowser(t);
  return { address: ready.console.replace(/#.*/, ''), gateway: ready.address, browser, command: project.command };
}

/** Runs `bluemarble up` with a console, on the text of a world file. `words` are further options of `up`. */
export async function realConsole(
  t: TestContext,
  source: string,
  ...words: readonly string[]
): Promise<ConsoleWorld & { readonly up: Up }> {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, source);
  const address = await freeConsoleAddress();
  const world = up(
    t,
    folderOf(t),
    '--world',
    file,
    '--port',
    String(await freeBasePort()),
    '--console',
    address,
    ...words,
  );
  const { nodes } = await until(world, allUp);
  const gateway = nodes.flatMap(({ playersAt }) => playersAt ?? [])[0] ?? '';
  return { ...(await consoleOf(world, address, await openBrowser(t))), gateway, up: world };
}

/** Returns a value for `up --console`. */
export async function freeConsoleAddress(): Promise<string> {
  return `http://localhost:${await freeBasePort()}`;
}

/** Waits for the console of a world that a test has started itself. */
export async function consoleOf(
  { folder }: Up,
  address: string,
  browser: Browser,
): Promise<Omit<ConsoleWorld, 'gateway'>> {
  await waitUntil('the console answers', () =>
    fetch(address).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  const command = async (...words: readonly string[]): Promise<string> => {
    const { code, out, err } = await runCommand([...words, '--data', folder]);
    assert.equal(code, 0, err);
    return out;
  };
  return { address: `${address}/`, browser, command };
}

/** Adds a person to the staff, and signs them in by their key. `words` are further options of `access staff add`. */
export async function signInAs(
  world: Omit<ConsoleWorld, 'gateway'>,
  name: string,
  role: string,
  ...words: readonly string[]
): Promise<Window> {
  const key = await world.command('access', 'staff', 'add', name, '--role', role, ...words);
  const window = await openAsStranger(world);
  await window.page.getByLabel('staff key').fill(key.trim());
  await window.page.keyboard.press('Enter');
  await window.page.getByRole('button', { name: 'Sign out', exact: true }).waitFor();
  return window;
}

export async function openAsStranger(
  { browser, address }: Pick<ConsoleWorld, 'browser' | 'address'>,
  hash: string = '',
): Promise<Window> {
  const window = await openWindow(browser, address + hash);
  await window.page.setViewportSize(WIDE);
  return window;
}

/** Opens the form behind a button, fills its fields by their labels, and asks for the preview. Returns the dialog. */
export async function preview(
  page: Page,
  button: string | RegExp,
  fields: Readonly<Record<string, string>> = {},
): Promise<Locator> {
  await page.getByRole('main').getByRole('button', { name: button, exact: true }).click();
  const dialog = page.getByRole('dialog');
  await fill(dialog, fields);
  return dialog;
}

/** Fills an open form, and asks for the preview. A choice is named by its label, with an empty text. */
export async function fill(form: Locator, fields: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, text] of Object.entries(fields)) {
    const field = form.getByLabel(new RegExp(`^\\s*${RegExp.escape(label)}\\s*(\\(optional\\))?$`));
    const kind = await field.evaluate((element: { type: string }) => element.type);
    await (kind === 'radio' ? field.check() : kind === 'select-one' ? field.selectOption(text) : field.fill(text));
  }
  if (Object.keys(fields).length > 0) await form.getByRole('button', { name: 'Preview' }).click();
}

/** Gives the reason, makes the call, and waits until its dialog has closed. */
export async function confirm(dialog: Locator, why: string = 'ticket 812'): Promise<void> {
  await dialog.getByLabel('Reason for the staff log').fill(why);
  await dialog.page().keyboard.press('Enter');
  await dialog.waitFor({ state: 'detached' });
}

/** Checks the loaded page with axe-core: wide, dark and narrow. Nothing may stick out of a narrow screen. */
export async function inspect(page: Page, name: string): Promise<void> {
  await page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' });
  // The page's content policy forbids scripts from elsewhere, but not the browser's own tools.
  if (await page.evaluate('globalThis.axe === undefined')) await page.evaluate(readFileSync(AXE, 'utf8'));
  for (const [look, size, colorScheme] of [
    ['narrow', NARROW, 'light'],
    ['dark', WIDE, 'dark'],
    ['wide', WIDE, 'light'],
  ] as const) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    if (PICTURES !== undefined)
      await page.screenshot({
        path: join(PICTURES, `${name}-${look}.png`),
        fullPage: (await page.getByRole('dialog').count()) === 0,
        caret: 'initial',
      });
    const { violations } = await page.evaluate<AxeResults>("axe.run({ preload: false, resultTypes: ['violations'] })");
    const found = violations.map(
      ({ id, nodes }) => `${id}: ${nodes.map(({ html, failureSummary }) => `${html} ${failureSummary}`).join('\n')}`,
    );
    assert.deepEqual(found, [], `${name}, ${look}`);
    assert.ok(
      await page.evaluate('document.documentElement.scrollWidth <= innerWidth'),
      `${name} fits the ${look} screen`,
    );
  }
}
