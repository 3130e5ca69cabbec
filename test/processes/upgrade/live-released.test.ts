// The promise of live queries with the clients of 0.4.0, against today's gateways. Their own drivers run them.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { checkLiveQueries, liveSeeds } from '../../support/live/property.ts';
import { compileCSharp, startMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { releasedSources, withoutRelease } from '../../support/released-sources.ts';
import { type Driver, lineDriver } from '../../support/vectors/runner.ts';
import type * as driver from '../../support/vectors/typescript-driver.ts';

const RELEASE = 'e418477';
const SEEDS_MAX = 10;

const skip = untilNight || withoutRelease(RELEASE);
const PATHS = ['src', 'clients/csharp', 'test/support/vectors'];

async function check(drive: Driver): Promise<void> {
  for (const seed of liveSeeds().slice(0, SEEDS_MAX)) await checkLiveQueries(drive, seed);
}

test('the released C# client shows what a query returns', { skip: skip || withoutMono }, async (t) => {
  const sources = globSync(
    join(releasedSources(t, RELEASE, ...PATHS), 'clients/csharp/{bluemarble/Runtime/**,tests/vectors}/*.cs'),
  );
  await check(lineDriver(startMono(t, await compileCSharp(t, 'vectors.exe', sources), 'invariant')));
});

test('the released TypeScript client shows what a query returns', { skip }, async (t) => {
  const file = join(releasedSources(t, RELEASE, ...PATHS), 'test/support/vectors/typescript-driver.ts');
  const { typescriptDriver } = (await import(pathToFileURL(file).href)) as typeof driver;
  await check(typescriptDriver(t));
});
