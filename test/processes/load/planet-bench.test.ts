// The benchmark `planet` still runs. It replaces the timers of its process, so each run gets its own.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import test from 'node:test';
import { promisify } from 'node:util';
import { untilNight } from '../../support/nightly.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const BENCHMARK = new URL('../../../bench/planet.ts', import.meta.url).href;
const SMALL = ['players=10', 'zones=1', 'travellers=30', 'warm-up=20', 'seconds=20', 'cut=15'];

test('the planet benchmark plays, checks its books, and repeats its figures', { skip: untilNight }, async (t) => {
  const script = `await (await import(${JSON.stringify(BENCHMARK)})).benchPlanet(1, ${JSON.stringify(SMALL)});`;
  const words = ['--conditions=bm-source', '--input-type=module', '--eval', script];
  const env = { ...process.env, TMPDIR: studioFolder(t) };
  const run = async (): Promise<string> => (await promisify(execFile)(process.execPath, words, { env })).stdout;
  const [first, second] = await Promise.all([run(), run()]);
  assert.match(first, /The books of \d+ of 20 bots were checked, and are right/);
  assert.match(first, /\| region realm-asia1 \| 0\.\d+ \|/);
  assert.equal(second, first);
});
