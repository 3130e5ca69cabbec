// The promise of live queries with the clients of 418a08b, against today's gateways. Their own drivers run them.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { WATCHED } from '../../support/live/changing-file.ts';
import { checkLiveQueries, liveSeeds } from '../../support/live/property.ts';
import { compileCSharp, startMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { releasedSources, withoutRelease } from '../../support/released-sources.ts';
import { type Driver, lineDriver } from '../../support/vectors/runner.ts';
import type * as driver from '../../support/vectors/typescript-driver.ts';

const RELEASE = '418a08b';
const SEEDS_MAX = 10;
/** Those clients give a watch up for good if it begins while a published file lacks the query, or refuses its arguments. */
const KEPT = WATCHED.filter(({ call }) => call !== 'shop.sale' && call !== 'shop.page');

const skip = untilNight || withoutRelease(RELEASE);
const PATHS = ['src', 'clients/csharp', 'test/support/vectors'];

async function check(drive: Driver): Promise<void> {
  for (const seed of liveSeeds().slice(0, SEEDS_MAX)) await checkLiveQueries(drive, seed, KEPT);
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
