// A world without levels beside the previous release: both decide alike, whatever heights a player names.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { LEVEL_UP } from '../../src/base/height.ts';
import * as authoring from '../../src/index.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { PREVIOUS_REVISION, REVISE } from '../../src/world/core/revision.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { PREVIOUS, sourcesOf } from '../released/archive.ts';
import { formerCode, type StockCode } from '../released/former-code.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';

const GROUND = { lat: 1_000, lon: 2_000 };
const HIGH = { ...GROUND, up: LEVEL_UP };
const CALLS = [
  ['plant', { place: HIGH }],
  ['plant', { place: { ...HIGH, way: { north: 0, east: 0, since: 0, until: 900, rise: 5 } } }],
  ['raise', { up: LEVEL_UP }],
  ['reach', { up: LEVEL_UP }],
] as const;

function featuresBy({ feature, t, table, takes, world }: typeof authoring) {
  const field = feature('regional', { flags: table({ id: t.id, place: t.place }) }).commands({
    plant: takes({ place: t.place }, ({ flags }, { place }) => flags.insert({ place }).id),
    raise: takes({ up: t.int }, ({ flags }, { up }) => flags.insert({ place: { ...GROUND, up } }).id),
    reach: takes({ up: t.int }, ({ isNear }, { up }) => isNear({ ...GROUND, up }, 1)),
  });
  return world({ field }, { stock: [] }).filter(({ name }) => name === 'field');
}

function copyBy(code: Omit<StockCode, 'stockFeatures'>, features: ReturnType<typeof featuresBy>): AskedGroup {
  const rules = { ...code.onlyThese(features), foundingRevision: PREVIOUS_REVISION };
  // Today's schemas write the arguments, as those of a gateway of this release would.
  return new AskedGroup(featuresBy(authoring), NOWHERE, () => code.createVersionedMachine(rules, NOWHERE).machine);
}

const answersOf = (copy: AskedGroup) =>
  CALLS.map(([call, args], at) => copy.ask(at + 1, `field.${call}`, args, GROUND));

test('the heights of levels count only once the previous release has left the log', async () => {
  const formerAuthoring = (await import(join(sourcesOf(PREVIOUS), 'src/index.ts'))) as typeof authoring;
  const former = copyBy(await formerCode(PREVIOUS), featuresBy(formerAuthoring));
  const today = copyBy({ onlyThese, createVersionedMachine }, featuresBy(authoring));
  const answers = answersOf(today);
  assert.deepEqual(answers, answersOf(former));
  assert.deepEqual(answers.at(-1), { kind: 'done', order: CALLS.length, value: true });
  assert.deepEqual(today.machine.snapshot(), former.machine.snapshot());
  today.apply(REVISE);
  assert.deepEqual(answersOf(today).map(reasonOf), ['done', 'done', 'done', 'done']);
});
