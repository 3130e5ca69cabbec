// The Vite plug-in finds the address of a running world. `processes/dev/vite.test.ts` builds a page with one.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { pageAddress } from '../../src/vite/page-address.ts';

test("the address comes from the option, the environment or Vite's .env files, in Vite's order", (t) => {
  const root = mkdtempSync(join(tmpdir(), 'bluemarble-vite-'));
  t.after(() => rmSync(root, { recursive: true }));
  const write = (name: string, value: string): void => writeFileSync(join(root, name), `BLUEMARBLE_URL=${value}\n`);
  const inModes = () => ['development', 'production'].map((mode) => pageAddress(undefined, { root }, mode));
  t.after(() => delete process.env['BLUEMARBLE_URL']);
  delete process.env['BLUEMARBLE_URL'];

  write('.env.production', '"/live/" # behind our proxy');
  assert.deepEqual(inModes(), [undefined, '/live/']);
  write('.env', '/all/');
  assert.deepEqual(inModes(), ['/all/', '/live/']);
  write('.env.development.local', '');
  assert.deepEqual(inModes(), [undefined, '/live/']);
  for (const envDir of [false, 'elsewhere'] as const)
    assert.equal(pageAddress(undefined, { root, envDir }, 'production'), undefined);
  process.env['BLUEMARBLE_URL'] = '/shell/';
  assert.deepEqual(inModes(), ['/shell/', '/shell/']);
  assert.equal(pageAddress('/option/', { root }, 'production'), '/option/');
});

test('an address that no page could dial stops Vite', () => {
  for (const address of ['play.example.com', 'localhost:7406', 'wss://', '//example.com', '/game/,x', 'wss://$HOST'])
    assert.throws(() => pageAddress(address, {}, 'production'), /Set `address` to a URL such as/, address);
  for (const address of ['wss://example.com/game/', 'https://example.com', '/', 'ws://[::1]:7406, ws://b.example'])
    assert.equal(pageAddress(address, {}, 'production'), address);
});
