// The promise of live queries with the clients of 0.4.0, against today's gateways. Their own drivers run them.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { readDescription } from '../../../src/codegen/read-description.ts';
import { worldSource } from '../../../src/codegen/csharp/world-source.ts';
import { checkLiveQueries, liveSeeds } from '../../support/live/property.ts';
import { compileCSharp, startMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { releasedSources, withoutRelease } from '../../support/released-sources.ts';
import { type Driver, lineDriver } from '../../support/vectors/runner.ts';
import type * as driver from '../../support/vectors/typescript-driver.ts';

const RELEASE = 'e418477';
const SEEDS_MAX = 10;

const skip = untilNight || withoutRelease(RELEASE);
const PATHS = ['src', 'clients/csharp', 'clients/vectors', 'test/support/vectors'];

async function check(drive: Driver): Promise<void> {
  for (const seed of liveSeeds().slice(0, SEEDS_MAX)) await checkLiveQueries(drive, seed);
}

test('the released C# client shows what a query returns', { skip: skip || withoutMono }, async (t) => {
  const folder = releasedSources(t, RELEASE, ...PATHS);
  const { features } = readDescription(JSON.parse(readFileSync(join(folder, 'clients/vectors/world.json'), 'utf8')));
  writeFileSync(join(folder, 'clients/csharp/tests/vectors/World.cs'), worldSource(features, 'VectorWorld'));
  const sources = globSync(join(folder, 'clients/csharp/{bluemarble/Runtime/**,tests/vectors}/*.cs'));
  await check(lineDriver(startMono(t, await compileCSharp(t, 'vectors.exe', sources), 'invariant')));
});

test('the released TypeScript client shows what a query returns', { skip }, async (t) => {
  const folder = join(releasedSources(t, RELEASE, ...PATHS), 'test/support/vectors');
  // The installed fast-check has no default export.
  const lines = join(folder, 'tile-lines.ts');
  writeFileSync(lines, readFileSync(lines, 'utf8').replace('import fc from', 'import * as fc from'));
  const file = join(folder, 'typescript-driver.ts');
  const { typescriptDriver } = (await import(pathToFileURL(file).href)) as typeof driver;
  await check(typescriptDriver(t));
});
