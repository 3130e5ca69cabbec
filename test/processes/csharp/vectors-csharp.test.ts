// The C# client against the test vectors, and against the promise of live queries. One compiled driver serves both.
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { readDescription } from '../../../src/codegen/read-description.ts';
import { worldSource } from '../../../src/codegen/csharp/world-source.ts';
import { type CSharpRuntime, DOTNET, MONO, startCSharp } from '../../support/csharp-runtimes.ts';
import { checkLiveLimits } from '../../support/live/limits.ts';
import { checkLiveQueries, liveSeeds } from '../../support/live/property.ts';
import { CSHARP, librarySources } from '../../support/mono.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { CLIENTS } from '../../support/vectors/files.ts';
import { type Driver, lineDriver, runAllVectors } from '../../support/vectors/runner.ts';
import { anyLine, anyLineWithEdges, judgedLine } from '../../support/vectors/tile-lines.ts';

async function run(t: TestContext, runtime: CSharpRuntime, option: string, culture: string): Promise<Driver> {
  const { features } = readDescription(JSON.parse(readFileSync(join(CLIENTS, 'vectors/world.json'), 'utf8')));
  const types = join(studioFolder(t), 'World.cs');
  writeFileSync(types, worldSource(features, 'VectorWorld'));
  const program = await runtime.compile(
    t,
    [...librarySources(), ...globSync(join(CSHARP, 'tests/vectors/*.cs')), types],
    option,
  );
  const drive = lineDriver(startCSharp(t, program, culture));
  await runAllVectors(t, drive);
  return drive;
}

async function checkClient(t: TestContext, runtime: CSharpRuntime): Promise<void> {
  const drive = await run(t, runtime, '-checked-', 'invariant');
  await t.test('it judges random lines on random maps as the server does', async () => {
    const agrees = fc.property(fc.oneof(anyLine, anyLineWithEdges), async (line) =>
      assert.deepEqual(await drive({ do: 'line', ...line }), judgedLine(line)),
    );
    await fc.assert(agrees, { numRuns: 600 });
  });
  await t.test('a live query shows what the same query returns when it is asked', async () => {
    for (const seed of liveSeeds(3)) await checkLiveQueries(drive, seed);
  });
  await t.test('a watch is refused beyond a limit, and recovers when its result shrinks', () =>
    checkLiveLimits(drive, liveSeeds(3)[0] ?? 3),
  );
}

for (const runtime of [MONO, DOTNET]) {
  const { name, skip } = runtime;
  test(`the C# client passes the vectors on ${name}`, { skip }, (t) => checkClient(t, runtime));
  test(
    `the C# client passes the vectors on ${name} with overflow checks, in a culture that writes numbers differently`,
    { skip },
    async (t) => void (await run(t, runtime, '-checked+', 'awkward')),
  );
}
