// The GDScript client against the test vectors, and against the promise of live queries. One engine serves both.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import * as fc from 'fast-check';
import { gdscriptSource } from '../../../src/codegen/gdscript/world-script.ts';
import { readDescription } from '../../../src/codegen/read-description.ts';
import { type Godot, startGodot, withoutGodot } from '../../support/godot.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Fields } from '../../support/vectors/files.ts';
import { type Driver, runAllVectors } from '../../support/vectors/runner.ts';
import { anyLine, anyLineWithEdges, judgedLine } from '../../support/vectors/tile-lines.ts';

/** Adds each conversation that leaves objects behind to `leaks`, when the next one starts. */
function driverOf(godot: Godot, leaks: string[]): Driver {
  let playing: unknown;
  return async (command) => {
    if (command['do'] === 'start') {
      const left = await godot.ask({ do: 'end' });
      if (Number(left) > 0) leaks.push(`${left} after "${playing}"`);
      playing = command['name'];
    }
    // GDScript has no exceptions, so the client refuses a step with an error in the log.
    const refusals: Fields[] = [];
    const onMisuse = command['do'] === 'step' ? () => refusals.push({ refused: 'step' }) : undefined;
    const reply = (await godot.ask(command, onMisuse)) as { thrown?: string; events?: Fields[] } | null;
    if (reply?.thrown !== undefined) assert.fail(reply.thrown);
    reply?.events?.push(...refusals);
    return reply;
  };
}

test('the GDScript client passes the vectors', { skip: withoutGodot }, async (t) => {
  const leaks: string[] = [];
  const world = readFileSync(new URL('../../../clients/vectors/world.json', import.meta.url), 'utf8');
  const files = { 'vector_world.gd': gdscriptSource(readDescription(JSON.parse(world)).features, 'VectorWorld') };
  const drive = driverOf(await startGodot(t, { main: 'tests/vectors/driver.gd', files }), leaks);
  await runAllVectors(t, drive);
  await t.test('a freed client leaves no object behind', async () => {
    if (leaks.length > 0) assert.fail(leaks.join('\n'));
  });
  if (process.env['VECTORS']) return;
  await t.test('it judges random lines on random maps as the server does', async () => {
    const agrees = fc.property(fc.oneof(anyLine, anyLineWithEdges), async (line) =>
      assert.deepEqual(await drive({ do: 'line', ...line }), judgedLine(line)),
    );
    await fc.assert(agrees, { numRuns: 600 });
  });
  const { checkLiveQueries, liveSeeds } = await import('../../support/live/property.ts');
  await t.test('a live query shows what the same query returns when it is asked', { skip: untilNight }, async () => {
    for (const seed of liveSeeds(1)) await checkLiveQueries(drive, seed);
  });
  const { checkLiveLimits } = await import('../../support/live/limits.ts');
  await t.test('a watch is refused beyond a limit, and recovers when its result shrinks', () =>
    checkLiveLimits(drive, liveSeeds(1)[0] ?? 1),
  );
});
