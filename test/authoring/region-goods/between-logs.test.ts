// Orders and costs between a region and the economy, whose events arrive when the test says so.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, takes, world } from 'bluemarble';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { BOUND_SESSIONS, encodeQuery } from '../../../src/wire/calls/command.ts';
import { awaitsReply } from '../../../src/wire/events/requests.ts';
import { CAMP_OPTIONS, campWorld, campWorldOf, ROT_MS, wares } from '../../support/camp-world.ts';
import type { Loose } from '../../support/linked-homes.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { AskedGroup } from '../../support/asked-group.ts';

const [ANN, BOB] = [7, 8];
const place = { lat: 488_566_000, lon: 23_522_000 };
const said = (answer: Loose): Loose => (answer.kind === 'done' ? answer.value : answer.reason);
/** It knows the shapes of the calls of a world with a catalogue. */
const shapes = new AskedGroup(worldFeatures(campWorld), undefined, () => undefined as never);

/** Ann begins with 20 wood, and an empty chest stands ready. */
class Camp extends StoredWorld {
  readonly region = this.log(EU);
  readonly economy = this.log(ECONOMY);
  readonly id: number;

  constructor() {
    super(campWorld);
    for (const player of [ANN, BOB]) this.economy.apply(this.economy.command(player, 'holdings.open', null));
    this.play(ANN, 'chop', { count: 20 });
    this.id = this.play(ANN, 'spawn', { place, axes: 0 });
  }

  /** Returns a function that repeats the command, and gives its answer so far. */
  ask(player: number, call: string, args: object, head: object = {}): () => Loose {
    const command = this.region.command(
      player,
      `camp.${call}`,
      { id: this.id, isCursed: false, ...args },
      { answeredBelow: 1, ...head },
    );
    const repeat = (): unknown => {
      const reply = this.region.apply(command);
      return awaitsReply(reply) ? 'waits' : said(this.region.answer(`camp.${call}`, reply));
    };
    repeat();
    return repeat;
  }

  play(...words: Parameters<Camp['ask']>): Loose {
    const repeat = this.ask(...words);
    this.pass();
    return repeat();
  }

  pass(ms = 0): void {
    this.links.wait(ms);
    for (let round = 0; round < 3; round++) {
      for (const log of [this.region, this.economy]) log.apply(TIME_ENTRY);
      this.exchange();
    }
  }

  exchange(): void {
    this.links.send(EU, ECONOMY);
    this.links.send(ECONOMY, EU);
  }

  look(id = this.id): Loose {
    return said(this.region.query(ANN, 'camp.look', { id }));
  }

  mine(player = ANN): Loose {
    const { machine, index, timeMs } = this.economy;
    const request = encodeQuery({ player, call: 'holdings.mine', args: shapes.argsOf('holdings.mine', null) });
    return said(shapes.answer('holdings.mine', machine.query(request, index, timeMs)));
  }

  /** Returns the free and the reserved wood. */
  wood(player = ANN): readonly number[] {
    const [{ count, locked } = { count: 0, locked: 0 }] = this.mine(player).stacks;
    return [count, locked];
  }

  abandoned(): Loose {
    return said(this.economy.query(0, '$goods.abandoned', { after: 0 }));
  }
}

test('a cost is reserved before its rule runs, paid if it succeeds, and refunded if it rejects', () => {
  const camp = new Camp();
  const upgrade = camp.ask(ANN, 'upgrade', {});
  camp.links.send(EU, ECONOMY);
  assert.deepEqual([upgrade(), camp.look().level, camp.wood()], ['waits', 0, [15, 5]]);
  camp.restart();
  camp.pass();
  assert.deepEqual([upgrade(), camp.look().level, camp.wood()], [1, 1, [15, 0]]);
  assert.equal(camp.play(BOB, 'upgrade', {}), 'not-enough-items');
  assert.equal(camp.play(ANN, 'build', { place }, { at: { ...place, lat: place.lat + 9_000 } }), 'too-far');
  assert.deepEqual([camp.look().level, camp.wood(), camp.mine().gold], [1, [15, 0], 9]);
  assert.equal(camp.look(camp.play(ANN, 'build', { place }, { at: place })).level, 0);
  assert.equal(camp.play(ANN, 'craft', { axes: 2 }), null);
  assert.equal(camp.play(ANN, 'craft', { axes: 0 }), null);
  assert.deepEqual([camp.wood(), camp.mine().items.length], [[8, 0], 2]);
});

test("a call's description has the refusals for deleting a row with a bag", () => {
  const refusals = campWorld.find(({ name }) => name === 'camp')?.commands['build']?.refusals;
  assert.deepEqual(refusals?.slice(0, 3), ['too-far', 'bag-not-empty', 'bag-busy']);
});

test('a guest pays costs, but puts nothing into a chest', () => {
  const [camp, guest] = [new Camp(), { session: BOUND_SESSIONS + 5_000 }];
  assert.equal(camp.play(ANN, 'upgrade', {}, guest), 1);
  assert.equal(camp.play(ANN, 'put', { wood: 1 }, guest), 'may-not-give');
});

test('a cost is refunded if its reservation is late, its price changes, or the region has lost the command', () => {
  const camp = new Camp();
  const late = camp.ask(ANN, 'upgrade', {});
  camp.pass(20_000);
  const repriced = camp.ask(ANN, 'upgrade', {});
  assert.deepEqual(camp.publish(campWorldOf(6)), []);
  camp.pass();
  assert.deepEqual([late(), repriced()], ['too-many-events-wait', 'too-many-events-wait']);
  const before = camp.region.machine.snapshot();
  camp.ask(ANN, 'upgrade', {});
  camp.exchange();
  camp.region.restore(before);
  assert.deepEqual(camp.wood(), [14, 6]);
  camp.pass(60_000);
  assert.deepEqual([camp.look().level, camp.wood()], [0, [20, 0]]);
});

test('a reservation that the economy asks about again is still paid once', () => {
  const camp = new Camp();
  const upgrade = camp.ask(ANN, 'upgrade', {});
  assert.deepEqual(camp.publish(campWorldOf()), []);
  camp.exchange();
  camp.pass(60_000);
  assert.deepEqual([upgrade(), camp.look().level, camp.wood()], [1, 1, [15, 0]]);
});

test("a row stays while its bag holds goods or has an open order, and its copy follows the economy's changes", () => {
  const camp = new Camp();
  camp.ask(ANN, 'put', { wood: 3 });
  assert.equal(camp.play(BOB, 'raze', {}), 'bag-busy');
  assert.equal(camp.play(BOB, 'raze', {}), 'bag-not-empty');
  assert.equal(camp.play(ANN, 'put', { wood: 99 }), 'not-enough-items');
  assert.deepEqual(camp.look().held, { gold: 0, items: [], stacks: { wood: 3 } });
  camp.economy.serve('thief.rob', { bag: camp.look().bag });
  camp.pass();
  assert.equal(camp.play(BOB, 'raze', {}), true);
});

test('a rule hears of a refused order once', () => {
  const camp = new Camp();
  assert.equal(camp.play(ANN, 'chop', { count: 9_000 }), 'bag-full');
  assert.equal(said(camp.region.query(ANN, 'camp.packed')).refused, 1);
});

test("a corpse gets all goods before the victim's next order, and rots with them", () => {
  const camp = new Camp();
  const corpse = camp.ask(ANN, 'die', { place });
  assert.equal(camp.play(ANN, 'put', { wood: 1 }), 'not-enough-items');
  assert.deepEqual(camp.look(corpse()).held, { gold: 10, items: [], stacks: { wood: 20 } });
  camp.pass(ROT_MS);
  assert.deepEqual([camp.look(corpse()), camp.abandoned()], ['no-chest', []]);
});

test('the goods of a row that a log has lost stay until staff hand them out or destroy them', () => {
  const camp = new Camp();
  const before = camp.region.machine.snapshot();
  for (const player of [ANN, BOB]) camp.ask(player, 'die', { place });
  camp.links.send(EU, ECONOMY);
  camp.region.restore(before);
  camp.pass(1_000);
  camp.pass(400 * 86_400_000);
  assert.ok(takeReachedLimits().some(({ limit }) => limit === 'abandoned-bags'));
  const [{ bag }, { bag: other }] = camp.abandoned();
  assert.equal(
    said(
      camp.economy.serve('holdings.move', {
        bag,
        player: BOB,
        gold: 10,
        items: [],
        stacks: [{ kind: 'wood', count: 20 }],
      }),
    ),
    null,
  );
  camp.pass(1_000);
  assert.deepEqual([camp.wood(BOB), camp.abandoned().length], [[20, 0], 1]);
  const destroy = (...bags: number[]): unknown => said(camp.economy.serve('$goods.destroy', { bags }));
  assert.deepEqual([destroy(other, bag), destroy(other)], ['not-abandoned', null]);
  camp.pass(1_000);
  assert.deepEqual(camp.abandoned(), []);
});

test('a restore keeps a chest that was filled, and what was paid for', async (context) => {
  const camp = new Camp();
  const { index } = camp.region;
  const [id, unused] = [0, 0].map((axes) => camp.play(ANN, 'spawn', { place, axes }));
  camp.play(ANN, 'put', { id, wood: 3 });
  camp.play(ANN, 'upgrade', {});
  const open = camp.ask(ANN, 'upgrade', {});
  assert.equal((await restorerOf(context, camp)(index)).named, '');
  camp.pass(1_000);
  assert.deepEqual(
    [camp.look(id).held.stacks, camp.look(unused), open(), camp.wood()],
    [{ wood: 3 }, 'no-chest', 2, [7, 0]],
  );
});

test('a region that has lost news of a bag asks for it again', () => {
  const camp = new Camp();
  camp.ask(ANN, 'put', { wood: 3 });
  const before = camp.region.machine.snapshot();
  camp.pass();
  camp.region.restore(before);
  camp.region.serve('$orders.wentBack', null);
  camp.pass(1_000);
  assert.equal(camp.play(ANN, 'raze', {}), 'bag-not-empty');
});

test('a world refuses a cost that nobody would take', () => {
  const buy = takes({}, () => {}, { costs: () => ({ gold: 1 }) });
  assert.throws(() => world({ a: feature('regional', {}).commands({ buy }) }, CAMP_OPTIONS), /list the result/);
  assert.throws(
    () => world({ a: feature('linearizable', { wares }).commands({ buy }) }, CAMP_OPTIONS),
    /only players' regional/,
  );
});
