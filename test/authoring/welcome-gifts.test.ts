// A new player's first `joined` finds their holdings open.
import assert from 'node:assert/strict';
import test from 'node:test';
import { OPENING_MS } from '../../src/authoring/visits/visits-feature.ts';
import { joined } from '../../src/base/bytes.ts';
import { atOnce } from '../../src/base/slices.ts';
import { slicesOf } from '../../src/protocols/state-machine.ts';
import { feature, holdings, t, table, world } from '../../src/index.ts';
import { TIME_ENTRY } from '../../src/runtime/applied-state.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { DEMO_GOODS } from '../support/demo-options.ts';

const inn = feature('linearizable', { holdings, seen: table({ id: t.id, what: t.text(20) }) })
  .joined(
    ({ holdings: held, seen, player }) =>
      void seen.insert({ what: held.has(player) ? (held.earn(player, 50) ?? 'paid') : 'not-open' }),
  )
  .left(({ seen }) => void seen.insert({ what: 'left' }))
  .queries({ seen: ({ seen }) => seen.all().map(({ what }) => what) });

class Inn extends AuthoredGroup {
  #reports = 0;

  constructor() {
    super(world({ inn }, DEMO_GOODS));
  }

  report(isHere: boolean): void {
    this.serve('$visits.tell', { node: 8, run: 1, number: ++this.#reports, changes: [{ player: 1, isHere }] });
  }

  pass(ms: number): void {
    this.timeMs += ms;
    this.apply(TIME_ENTRY);
  }

  get seen(): unknown {
    const answer = this.query(2, 'inn.seen');
    return answer.kind === 'done' && answer.value;
  }
}

for (const [shards, gold] of [
  [1, 10],
  [3, 10],
  [3, 0],
] as const) {
  test(`a new player has a welcome gift on entering, with ${shards} shards and ${gold} starting gold`, () =>
    simulate(world({ inn }, { stock: [], newPlayers: { gold, items: [] } }), { shards }, async (game) => {
      for (const name of ['ann', 'bob', 'cid', 'dan']) {
        const player = await game.player(name);
        assert.equal((await player.holdings.mine().orThrow()).gold, gold + 50, name);
      }
      await game.check();
    }));
}

test('a waiting `joined` survives a restart, and runs once', () => {
  const log = new Inn();
  log.report(true);
  log.report(true);
  const saved = log.machine.snapshot();
  assert.deepEqual(joined(atOnce(slicesOf(log.machine))), saved);
  log.machine.restore(saved);
  assert.deepEqual(log.seen, []);
  log.ask(1, 'holdings.open');
  assert.deepEqual(log.seen, ['paid']);
  log.pass(OPENING_MS);
  log.report(false);
  assert.deepEqual(log.seen, ['paid', 'left']);
});

test('a player who never opens holdings joins after a while', () => {
  const log = new Inn();
  log.report(true);
  assert.equal(log.machine.dueMs?.(log.timeMs), log.timeMs + OPENING_MS);
  log.pass(OPENING_MS);
  log.ask(1, 'holdings.open');
  assert.deepEqual(log.seen, ['not-open']);
});

test('a player who leaves before their holdings are open gets `joined` and `left`', () => {
  const log = new Inn();
  log.report(true);
  log.report(false);
  log.ask(1, 'holdings.open');
  log.pass(OPENING_MS);
  assert.deepEqual(log.seen, ['paid', 'left']);
});

test('a short visit without holdings gets `joined` and `left`', () => {
  const log = new Inn();
  log.report(true);
  log.report(false);
  log.pass(OPENING_MS);
  assert.deepEqual(log.seen, ['not-open', 'left']);
});
