// The C++ header for motion frames against the test vectors.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { onPath } from '../../support/browser.ts';
import { CLIENTS, type Fields, hexOf, motionFrames } from '../../support/vectors/files.ts';
import { lineDriver, passes, runMotionRules } from '../../support/vectors/runner.ts';

const run = promisify(execFile);
const skip =
  process.env['REQUIRE_ENGINES'] === undefined &&
  onPath('g++') === undefined &&
  'there is no C++ compiler: install g++';
/** Game engines build without exceptions and type information. */
const STRICT = [
  '-std=c++17',
  '-Wall',
  '-Wextra',
  '-Wpedantic',
  '-Wconversion',
  '-Wsign-conversion',
  '-Wshadow',
  '-Werror',
  '-fno-exceptions',
  '-fno-rtti',
];
const SANITIZED = ['-fsanitize=address,undefined', '-fno-sanitize-recover=all'];
/** The header allocates nothing, and the leak check fails where a container forbids tracing. */
const env = { ...process.env, ASAN_OPTIONS: 'detect_leaks=0' };

async function compiled(t: TestContext): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-cpp-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const program = join(folder, 'driver');
  const words = [...STRICT, join(CLIENTS, 'cpp/tests/driver.cpp'), '-o', program];
  try {
    await run('g++', [...words, ...SANITIZED]);
    await run(program, ['--exit'], { env, timeout: 10_000 });
  } catch (cause) {
    await run('g++', words);
    t.diagnostic(`without sanitizers, which don't work here: ${(cause as Error).message}`);
  }
  return program;
}

/** The driver reads three numbers for each place, and three for each velocity. */
function wordsOf({ do: command, sequence, timeMs, afterMs, hex, ticks, ...track }: Fields): string {
  const { lat, lon, up = 0, north, east, rise = 0, riseCm = -1 } = track;
  const numbers = lat === undefined ? [] : [lat, lon, up, north, east, rise];
  return [command, hex, ticks, sequence, timeMs, numbers, afterMs === undefined ? [] : [riseCm, afterMs]]
    .flat(2)
    .join(' ');
}

test('the C++ header passes the vectors of motion', { skip }, async (t) => {
  const child = spawn(await compiled(t), { env });
  t.after(() => child.kill('SIGKILL'));
  const drive = lineDriver(child, wordsOf);
  await passes(t, 'motion frames', motionFrames, async ({ hex, json, is }) => {
    const read = (await drive({ do: 'decode', hex: hexOf(hex, json) })) as Fields | null;
    // The header leaves the JSON part to the game's own parser, and so also its faults.
    if (is === null) return assert.equal(read?.['jsonHex'], json && hexOf('', json));
    const { rows: _, gone: _gone, ...binary } = is;
    assert.deepEqual(read, is['kind'] === 'things' ? { ...binary, jsonHex: hexOf('', json) } : is);
  });
  await runMotionRules(t, drive);
});
