// A restore never takes a region back past a request or an event without the operator's consent.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { event, feature, t, takes, world } from 'bluemarble';
import { openFolder } from '../../../src/adapters/node/files/disk.ts';
import { copiesOf, findRestorable } from '../../../src/host/checkpoints/restoring.ts';
import { publishWorld } from '../../../src/host/world-folder.ts';
import { crafting, freight, spoils, stash, wilds } from '../../../src/presets/stock.ts';
import { COPY_SEGMENT_BYTES } from '../../../src/runtime/copy-journal.ts';
import { writeRestored } from '../../../src/runtime/copy-restore.ts';
import { Journal } from '../../../src/runtime/journal.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { idIn } from '../../../src/wire/economy/journeys.ts';
import { reportVisits } from '../../../src/wire/accounts/region-visits.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ANN = 7;
const bag = feature('linearizable', { dropped: event({ gold: t.int }) })
  .commands({ drop: ({ send }) => send('dropped', { gold: 1 }) })
  .requests({ loot: takes({ gold: t.int }, () => null) });
const field = feature('regional', { mined: event({ gold: t.int }) })
  .commands({
    wave: () => null,
    pick: ({ ask }) => ask(bag, 'loot', { gold: 1 }),
    mine: ({ send }) => send('mined', { gold: 1 }),
  })
  .on(bag, 'dropped', () => {});
const bank = feature('linearizable', {}).on(field, 'mined', () => {});
const FILE = world(
  { bag, field, bank },
  { stock: [crafting, freight, spoils, stash, wilds], newPlayers: { gold: 0, items: ['rope'] } },
);

function begin(context: TestContext) {
  const game = new StoredWorld(FILE);
  const region = game.log(EU);
  region.ask(ANN, 'field.wave');
  /** One copy has the entries up to `keptUpTo`, and another has a checkpoint of the newest state. */
  const restoreTo = async (sequence: number, { acceptLoss = false, keptUpTo = region.index, goesOn = false } = {}) => {
    const stored = { ...game.stored, folder: join(studioFolder(context), 'node_modules'), basePort: 7_400 };
    publishWorld(stored);
    const plan = stored.topology.regions.find(({ number }) => number === EU) ?? assert.fail();
    const diskOf = (copy: number) => openFolder(copiesOf(stored, plan)[copy]?.copy ?? assert.fail());
    const at = { sequence: region.index, timeMs: region.timeMs };
    const mark = { ...at, epoch: 1, digest: 0, runs: [{ epoch: 1, first: 1 }] };
    const state = region.machine.snapshot();
    writeRestored(
      diskOf(0),
      { ...plan, world: stored.topology.world },
      { kind: 'found', ...at, state, replies: [], mark, newestEpoch: 1 },
    );
    const { journal } = Journal.open(diskOf(1), { segmentBytes: COPY_SEGMENT_BYTES });
    const entries = game
      .entriesOf(EU)
      .map(({ command, ...place }) => ({ ...place, term: 1, kind: 'command', data: command }) as const);
    journal.stage(EU, { hardState: { term: 1, votedFor: undefined }, entries: entries.slice(0, keptUpTo) });
    await new Promise<void>((resolve) => journal.flush(resolve));
    journal.close();
    const found = findRestorable(stored.folder, 'eu', {
      target: { kind: 'sequence', sequence },
      code: game.code,
      acceptLoss,
    });
    if (goesOn && found.kind === 'found') region.restore(found.state);
    return found.kind === 'refused' ? found.sentence : `found ${JSON.stringify(found.stockEvents ?? {})}`;
  };
  return { game, region, restoreTo, before: region.index };
}

test('a restore past a request or its reply is refused, and names the first position that works', async (context) => {
  const { game, region, restoreTo, before } = begin(context);
  region.ask(ANN, 'field.pick');
  game.links.send(EU, ECONOMY);
  game.links.send(ECONOMY, EU);
  const replied = region.index;
  region.ask(ANN, 'field.wave');
  assert.match(await restoreTo(before), new RegExp(`bag.loot \\(1\\), replies .* Restore entry ${replied} or`));
  assert.match(await restoreTo(replied - 1), /: replies to requests \(1\)\./);
  assert.deepEqual([await restoreTo(replied), await restoreTo(before, { acceptLoss: true })], ['found {}', 'found {}']);
});

test('events count in both directions, but neither visits nor repeated deliveries do', async (context) => {
  const { game, region, restoreTo, before } = begin(context);
  for (let count = 0; count < 2; count++) region.ask(ANN, 'field.mine');
  game.log(ECONOMY).ask(ANN, 'bag.drop');
  game.links.deliver(game.links.pending(ECONOMY, EU) ?? assert.fail());
  const taken = region.index;
  region.apply(serviceCommand(reportVisits, [{ player: ANN, isHere: true }]));
  game.links.send(ECONOMY, EU);
  game.links.send(EU, ECONOMY);
  assert.match(await restoreTo(before), /: field\.mined \(2\), bag\.dropped \(1\)\./);
  assert.equal(await restoreTo(taken), 'found {}');
});

test('entries that no journal holds any more count as exchanges', async (context) => {
  const { game, region, restoreTo, before } = begin(context);
  region.ask(ANN, 'field.mine');
  game.links.send(EU, ECONOMY);
  assert.match(await restoreTo(before, { keptUpTo: before }), /unreadable stretches/);
});

test('events of stock features are named, and a stash keeps what has arrived', async (context) => {
  const { game, region, restoreTo, before } = begin(context);
  const { value } = game.log(ECONOMY).ask(ANN, 'holdings.open') as { readonly value: HoldingsView };
  game.log(ECONOMY).ask(ANN, 'freight.store', { item: value.items[0]?.id, region: 'eu' });
  game.links.send(ECONOMY, EU);
  assert.equal(await restoreTo(before, { goesOn: true }), 'found {"stash.arrives":1}');
  assert.match(JSON.stringify(region.query(ANN, 'stash.mine')), /rope/);
});

test('a rare job outlives a restore and makes one item, wherever its event was', async (context) => {
  for (const isDelivered of [true, false]) {
    const { game, region, restoreTo, before } = begin(context);
    const { value } = game.log(ECONOMY).ask(ANN, 'holdings.open') as { readonly value: HoldingsView };
    const exchange = (): void => {
      game.links.send(EU, ECONOMY);
      game.links.send(ECONOMY, EU);
    };
    const act = (call: string, args: object): number => {
      region.timeMs += 10_000;
      assert.equal(region.ask(ANN, `crafting.${call}`, args).kind, 'done');
      return region.index;
    };
    for (const material of ['wood', 'fibre']) act('gather', { material });
    for (const recipe of ['plank', 'plank', 'cord']) act('collect', { job: act('start', { recipe, item: null }) });
    const job = act('start', { recipe: 'rope-ladder', item: value.items[0]?.id });
    if (isDelivered) exchange();
    await restoreTo(before, { goesOn: true });
    region.index += 1;
    region.timeMs += 1;
    exchange();
    act('collect', { job });
    exchange();
    assert.deepEqual(JSON.stringify(game.log(ECONOMY).query(ANN, 'holdings.mine')).match(/rope[-\w]*/g), [
      'rope-ladder',
    ]);
  }
});

test("a find that was picked can't be picked again after a restore, and its neighbour can", async (context) => {
  const { region, restoreTo } = begin(context);
  const place = { lat: 480_000_000, lon: 110_000_000 };
  region.serve('wilds.grow', { finds: ['herb', 'wood'].map((kind) => ({ kind, place })), beasts: [] });
  const grown = region.index;
  const pick = (counter: number) => {
    const find = idIn({ number: EU, name: 'eu', regionNamed: () => EU }, counter);
    const answer = region.ask(ANN, 'wilds.pick', { find }, place);
    return answer.kind === 'rejected' ? answer.reason : answer.kind;
  };
  assert.equal(pick(1), 'done');
  await restoreTo(grown, { goesOn: true });
  assert.deepEqual([pick(1), pick(2)], ['gone', 'done']);
});
