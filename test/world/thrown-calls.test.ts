// What a studio's exception costs in the log of the stock economy, where all states are in tables: its own undo.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, push, t, table, takes, world } from 'bluemarble';
import { done } from '../../src/base/errors.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { nothing } from '../../src/wire/schema.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { command, type Feature, type NeededStates } from '../../src/world/core/feature.ts';
import type { Ledger } from '../../src/world/ledger/ledger.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';

const ECONOMY = ['holdings', 'trade', 'shards', 'locks', 'auctions', 'mail', 'land', 'freight', 'rewards'];
const UNLUCKY = 13;

/** Its log, with a studio's features. Two players have holdings. */
class Economy extends AskedGroup {
  #lines: AuditLine[] = [];
  /** What each feature would be saved as. */
  readonly saved: () => ReadonlyMap<string, Uint8Array>;
  /** How often a state was created or loaded. */
  made = 0;

  constructor(studio: readonly Feature[]) {
    super([...stockFeatures.filter(({ name }) => ECONOMY.includes(name)), ...studio]);
    const counted = this.features.map((each) => {
      const count = <Made>(make: () => Made): Made => {
        this.made += 1;
        return make();
      };
      const create: Feature['create'] = (needed) => count(() => each.create(needed));
      const load: Feature['load'] = (reader, needed) => count(() => each.load(reader, needed));
      return Object.create(each, { create: { value: create }, load: { value: load } }) as Feature;
    });
    const books = (line: AuditLine): void => void this.#lines.push(line);
    const { machine, states } = createVersionedMachine(onlyThese(counted), NOWHERE, undefined, books);
    this.machine = machine;
    this.saved = states;
    for (const player of [1, 2]) this.ask(player, 'holdings.open');
    this.takeAuditLog();
  }

  takeAuditLog(): readonly AuditLine[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }
}

test('every feature of the economy has an undo log, so that no copy of their states is kept', () => {
  const without = stockFeatures.filter(({ name, undoLog }) => ECONOMY.includes(name) && undoLog === undefined);
  assert.deepEqual(
    without.map(({ name }) => name),
    [],
  );
});

test('a call that throws in the middle leaves the economy as it was, loads no state, and the next trade goes on', () => {
  const stall = feature('linearizable', {
    holdings,
    sales: table({ sale: t.id, buyer: t.player.index, gold: t.int }),
    bought: push({ gold: t.int }),
  }).commands({
    buy: takes({ gold: t.int }, ({ holdings: purses, sales, player, tell: notify }, { gold }) => {
      purses.spend(player, gold);
      sales.insert({ buyer: player, gold });
      notify(player, 'bought', { gold });
      if (gold === UNLUCKY) throw new Error('out of order');
    }),
  });
  const group = new Economy(world({ stall }));
  assert.equal(reasonOf(group.ask(1, 'stall.buy', { gold: 5 })), 'done');
  const before = { saved: group.saved(), made: group.made };
  group.takeAuditLog();
  assert.equal(reasonOf(group.ask(1, 'stall.buy', { gold: UNLUCKY })), 'faulty-call');
  assert.deepEqual({ saved: group.saved(), made: group.made }, before);
  assert.deepEqual([group.notices, group.takeAuditLog()], [[], []]);
  const given = group.ask(1, 'trade.give', { to: 2, gold: 900, items: [1] });
  assert.deepEqual(given, { kind: 'done', order: group.index, value: { gold: 1_000 - 5 - 900 } });
  assert.equal(group.made, before.made);
});

/** A studio's, which can't bear that player 2 has so much gold set aside. */
const superstitious: Feature<Ledger> = {
  name: 'superstitious',
  promise: 'linearizable',
  version: 1,
  needs: ['holdings'],
  commands: {},
  queries: {},
  create: ledgerIn,
  advance() {},
  after(ledger) {
    if (ledger.holder(2)?.goldLocked.balance === UNLUCKY) throw new Error('unlucky');
  },
  undoLog: ({ undoLog }) => undoLog,
  save() {},
  *load(_reader, needed) {
    return ledgerIn(needed);
  },
};

function ledgerIn(needed: NeededStates): Ledger {
  return needed.get('holdings') as Ledger;
}

test('books tell nothing of what was undone', () => {
  const group = new Economy([superstitious as Feature]);
  const { order: lot } = group.ask(1, 'auctions.open', { items: [1], gold: 5, forMs: 3_600_000 }) as {
    readonly order: number;
  };
  group.takeAuditLog();
  assert.equal(reasonOf(group.ask(2, 'auctions.bid', { lot, gold: UNLUCKY })), 'faulty-call');
  assert.deepEqual(group.takeAuditLog(), []);
  assert.equal(reasonOf(group.ask(2, 'auctions.bid', { lot, gold: UNLUCKY + 1 })), 'done');
  const facts = group.takeAuditLog().flatMap((line) => line.facts ?? []);
  assert.deepEqual(
    facts.map(({ row }) => row?.['gold']),
    [UNLUCKY + 1],
  );
});

test('a rule that catches an exception in the middle of a change, and goes on, has done nothing', () => {
  const shape = { args: nothing, value: nothing, refusals: [] } as const;
  const goesOn = command('player', shape, (ledger: Ledger, _none, { player }) => {
    ledger.move(ledger.mint, ledger.holder(player)?.gold ?? assert.fail(), 5);
    try {
      ledger.undoLog.begin({ undo() {} }, 0, undefined);
      throw new RangeError('Maximum call stack size exceeded');
    } catch {
      return done(null);
    }
  });
  const group = new Economy([{ ...superstitious, commands: { goesOn } } as unknown as Feature]);
  const before = group.saved();
  assert.equal(reasonOf(group.ask(1, 'superstitious.goesOn')), 'faulty-call');
  assert.deepEqual(group.saved(), before);
  assert.equal(reasonOf(group.ask(1, 'trade.give', { to: 2, gold: 1, items: [] })), 'done');
});
