// Events between two logs that have different rules, because one of the logs refuses a published file.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, t, table, world } from 'bluemarble';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { SavedCode } from '../../../src/services/topology/saved-code.ts';
import { logFeaturesOf } from '../../../src/services/topology/topology.ts';
import type { Columns } from '../../../src/wire/columns.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';
import { plant, seeThing } from '../../support/wild-walks.ts';
import { PARIS, WorldWalker } from '../../support/world-walker.ts';

interface WorldFile {
  /** The event that a pick sends, and its values besides the player. */
  readonly sends?: string;
  readonly columns?: Columns;
  readonly values?: object;
  /** The log that refuses this file, because its rows lack a new column. */
  readonly refusedBy?: 'economy' | 'region';
}

function fileOf({ sends = 'picked', columns = {}, values = {}, refusedBy }: WorldFile): readonly Feature[] {
  const lacking = (log: string): object => (refusedBy === log ? { rank: t.int } : {});
  // Nothing grows by chance in a world whose features have places.
  // The names differ from file to file, so the compiler is told of one.
  const parts = { [sends]: event({ player: t.player, ...columns }) } as { picked: ReturnType<typeof pickedEvent> };
  const field = feature('regional', {
    picks: table({ id: t.id, place: t.place.optional, ...lacking('region') }),
    ...parts,
  }).commands({
    pick({ picks, send, player }) {
      picks.insert({});
      send(sends as 'picked', { player, ...values });
    },
  });
  const bag = feature('linearizable', { things: table({ id: t.id, json: t.text(99), ...lacking('economy') }) })
    .on(field, sends as 'picked', ({ things }, { player: _player, ...rest }) => {
      things.insert({ json: JSON.stringify(rest) });
    })
    .queries({ mine: ({ things }) => things.all().map(({ json }) => JSON.parse(json) as object) });
  return world({ field, bag });
}

function pickedEvent() {
  return event({ player: t.player });
}

/** A world of the first release's stock features and one file. */
class ChangingWorld {
  readonly seed: SeedWorld;
  readonly #code = new SavedCode();
  #files = 0;

  constructor(first: readonly Feature[]) {
    this.#code.keep('file 0', worldFeatures(first));
    this.#code.want('file 0');
    this.seed = new SeedWorld({}, first, this.#code.begin());
  }

  /** Brings the later stock features, too. Returns why a log has refused the file. */
  async publish(file: WorldFile): Promise<string | undefined> {
    const [features, digest] = [fileOf(file), `file ${++this.#files}`];
    this.#code.keep(digest, worldFeatures(features));
    this.#code.want(digest, logFeaturesOf(withAllFeatures(this.seed.topology, features)));
    await this.seed.clock.live(1_000);
    for (const node of this.seed.nodes.values()) node.become?.();
    await this.seed.clock.live(1_000);
    return this.#code.refusal;
  }
}

/** Ann picks one thing under the first file, and one after a log has refused the second. */
async function pickTwice(first: readonly Feature[], refused: WorldFile) {
  const changing = new ChangingWorld(first);
  const { seed } = changing;
  await seed.ready();
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  const pick = async (): Promise<void> => {
    assert.equal((await ann.ask('field.pick', null))['kind'], 'done');
    await seed.clock.live(1_000);
  };
  await pick();
  assert.match((await changing.publish(refused)) ?? '', /rank/);
  await pick();
  const bagAfter = async (file: WorldFile): Promise<unknown> => {
    assert.equal(await changing.publish(file), undefined);
    assert.deepEqual(seed.failures, []);
    return (await ann.ask('bag.mine', null))['value'];
  };
  return { seed, ann, bagAfter };
}

test('a herb that is picked while the economy refuses new rules arrives with the corrected file', async () => {
  const { seed, ann, bagAfter } = await pickTwice(fileOf({}), { refusedBy: 'economy' });
  await ann.ask('holdings.open', null);
  await plant(seed, { herb: 1 });
  // Rules see a player who appears from nowhere after ten seconds.
  await seed.clock.live(10_000);
  const { key, row } = await seeThing(seed, ann, 'wilds.finds');
  assert.equal((await ann.ask('wilds.pick', { find: key }))['kind'], 'done');
  await seed.clock.live(1_000);
  await bagAfter({});
  const { items } = (await ann.ask('holdings.mine', null))['value'] as { items: readonly { kind: string }[] };
  assert.deepEqual(
    items.map(({ kind }) => kind),
    ['lantern', 'compass', 'rope', row['kind']],
  );
});

test('a new event waits while the economy refuses its rules, and then arrives once', async () => {
  const { bagAfter } = await pickTwice(fileOf({}), { sends: 'found', refusedBy: 'economy' });
  assert.deepEqual(await bagAfter({ sends: 'found' }), [{}, {}]);
});

test('an event with a new word waits until the economy knows the word', async () => {
  const before = { columns: { kind: t.word('herb') }, values: { kind: 'herb' } };
  const after = { columns: { kind: t.word('gem', 'herb') }, values: { kind: 'gem' } };
  const { bagAfter } = await pickTwice(fileOf(before), { ...after, refusedBy: 'economy' });
  assert.deepEqual(await bagAfter(after), [{ kind: 'herb' }, { kind: 'gem' }]);
});

test('former rules take an event that has gained a column, so going back loses nothing', async () => {
  const { bagAfter } = await pickTwice(fileOf({}), {
    columns: { weight: t.int },
    values: { weight: 3 },
    refusedBy: 'economy',
  });
  assert.deepEqual(await bagAfter({}), [{}, {}]);
});

test('new rules read the event of former rules by name, with defaults and renamed columns', async () => {
  const before = { columns: { gold: t.int, xp: t.int }, values: { gold: 1, xp: 2 } };
  const columns = { xp: t.int, coins: t.int.was('gold'), luck: t.int.default(7) };
  const { bagAfter } = await pickTwice(fileOf(before), { columns, refusedBy: 'region' });
  assert.deepEqual(await bagAfter({ columns }), [before.values, { xp: 2, coins: 1, luck: 7 }]);
});

test('an event that waits when the world goes back is kept, and staff have it taken later', async () => {
  const { seed, ann, bagAfter } = await pickTwice(fileOf({}), { sends: 'found', refusedBy: 'economy' });
  assert.deepEqual(await bagAfter({}), [{}]);
  assert.deepEqual(await bagAfter({ sends: 'found' }), [{}]);
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: seed.clock.wallMs() + 60_000, calls: undefined });
  const retry = { call: 'events.retry', args: { after: 0 }, key, id: 'retry', region: 'economy', why: 'skipped' };
  const asked = seed.node(REGION).call?.(retry);
  await seed.clock.live(500);
  assert.equal((await asked)?.kind, 'done');
  assert.deepEqual((await ann.ask('bag.mine', null))['value'], [{}, {}]);
});

test('status reports an event that its taker can never read', async () => {
  const { seed } = await pickTwice(fileOf({}), { columns: { weight: t.int }, refusedBy: 'region' });
  const troubles = [...seed.nodes.values()].flatMap((node) => node.status().troubles.map(({ text }) => text));
  assert.match(troubles.join('\n'), /an event that other rules sent was skipped: event.weight must be an integer/);
});
