// A studio changes a feature of its world: what its author writes for it, and what they read if it can't be done.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, removed, t, table, takes, world } from 'bluemarble';
import { decodeReply, encodeCommand, encodeQuery } from '../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { versionOfFeature } from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { holdings as holdingsOfStock } from '../../src/system/holdings.ts';
import { createVersionedMachine, type VersionedMachine } from '../../src/world/group-machine.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const MINUTE_MS = 60_000;

const lots = { lot: t.id, title: t.text(40), gold: t.int, endsAt: t.time };
const first = world({
  shop: feature('linearizable', { lots: table(lots), log: table({ at: t.id, text: t.text(80) }) })
    .commands({
      open: takes({ title: t.text(40) }, ({ lots: all, log, now }, { title }) => {
        log.insert({ text: title });
        return all.insert({ title, gold: 0, endsAt: now + MINUTE_MS });
      }),
    })
    .queries({ all: ({ lots: all }) => all.all() })
    .at('lots.endsAt', ({ lots: all }, { lot }) => void all.update(lot, { gold: 1 })),
});

/** A log that began with the first world, and is to have the next. */
function logOf(next: readonly Feature[], before: readonly Feature[] = first) {
  const refusals: string[] = [];
  const stock = [holdingsOfStock as Feature];
  const codes: Readonly<Record<string, readonly Feature[]>> = { one: before, two: next, '': stock };
  const rules = {
    founding: [...stock.map((each) => versionOfFeature(each)), ...before.map((each) => versionOfFeature(each, 'one'))],
    wanted: [...stock.map((each) => versionOfFeature(each)), ...next.map((each) => versionOfFeature(each, 'two'))],
    find: ({ name, code }: { readonly name: string; readonly code: string }) =>
      codes[code]?.find((each) => each.name === name),
    refused: (why: string) => refusals.push(why),
  };
  const entries: { readonly index: number; readonly timeMs: number; readonly command: Uint8Array }[] = [];
  const ruled = createVersionedMachine(rules, HERE);
  const shop = (code: string): Feature => codes[code]?.find(({ name }) => name === 'shop') ?? assert.fail();
  const apply = (command: Uint8Array, timeMs: number) => {
    const entry = { index: entries.length + 1, timeMs, command };
    entries.push(entry);
    return decodeReply(ruled.machine.apply(entry).reply);
  };
  return {
    refusals,
    ask(call: string, args: unknown, { timeMs = 1_000, code = 'one', player = 7 } = {}): unknown {
      const feature = call === 'open' || call === 'bid' ? shop(code) : (holdingsOfStock as Feature);
      const { args: described, value } = feature.commands[call === 'enter' ? 'open' : call] ?? assert.fail();
      const number = entries.length + 1;
      const head = { session: player, sessionExpiresAtMs: 9e12, number, answeredBelow: number, player };
      const name = `${feature.name}.${call === 'enter' ? 'open' : call}`;
      const reply = apply(encodeCommand({ ...head, call: name, args: encodeWith(described, args) }), timeMs);
      return reply.kind === 'done' ? decodeWith(value, reply.value) : reply.reason;
    },
    all(code = 'two'): unknown {
      const { args, value } = shop(code).queries['all'] ?? assert.fail();
      const reply = decodeReply(
        ruled.machine.query(encodeQuery({ player: 7, call: 'shop.all', args: encodeWith(args, null) }), 9, 9),
      );
      return reply.kind === 'done' ? decodeWith(value, reply.value) : reply.reason;
    },
    /** Whether a query without arguments waits for the next rules. */
    isHeldBack: (call: string): boolean | undefined =>
      ruled.machine.mustWait?.(encodeQuery({ player: 7, call: `shop.${call}`, args: new Uint8Array(0) }), 'query'),
    /** The last command once more, as a client asks whose answer was lost. */
    again(): string {
      const last = entries.findLast(({ timeMs }) => timeMs > 0) ?? assert.fail();
      return Buffer.from(ruled.machine.apply(last).reply).toString('hex');
    },
    change: () => apply(ruled.machine.opening?.() ?? assert.fail(), 0).kind,
    /** What a copy that replays the log comes to, and one that loads a snapshot. */
    others(): readonly Uint8Array[] {
      const replayed: VersionedMachine = createVersionedMachine(rules, HERE);
      for (const entry of entries) replayed.machine.apply(entry);
      const filled = createVersionedMachine(rules, HERE);
      filled.machine.restore(ruled.machine.snapshot());
      return [replayed, filled].map(({ machine }) => machine.snapshot());
    },
    snapshot: () => ruled.machine.snapshot(),
  };
}

test('a renamed table and column, new ones with a default, and an index need a word each, and rows go on waiting for their time', () => {
  const columns = {
    lot: t.id,
    name: t.text(60).was('title').index,
    gold: t.int,
    least: t.int.default(10),
    endsAt: t.time,
  };
  const next = world({
    shop: feature('linearizable', {
      offers: table(columns).was('lots'),
      log: removed,
      bids: table({ player: t.player.key, gold: t.int }),
    })
      .commands({
        open: takes({ title: t.text(40) }, ({ offers, now }, { title }) =>
          offers.insert({ name: title, gold: 0, endsAt: now + MINUTE_MS }),
        ),
      })
      .queries({ all: ({ offers }) => offers.by('name', 'rope') })
      .at('offers.endsAt', ({ offers }, { lot }) => void offers.update(lot, { gold: 2 })),
  });
  const log = logOf(next);
  log.ask('open', { title: 'rope' });
  log.ask('open', { title: 'a lamp' }, { timeMs: 2_000 });
  assert.equal(log.change(), 'done');
  assert.deepEqual(log.refusals, []);
  const [rope] = log.all() as readonly { readonly lot: number }[];
  assert.deepEqual(log.all(), [{ ...rope, name: 'rope', gold: 0, least: 10, endsAt: 61_000 }]);
  const later = log.ask('open', { title: 'rope' }, { timeMs: 61_500, code: 'two' }) as { readonly lot: number };
  assert.ok(later.lot > (rope?.lot ?? 0) + 1, 'no number is given twice');
  assert.deepEqual(
    (log.all() as readonly { readonly gold: number }[]).map(({ gold }) => gold),
    [2, 0],
  );
  for (const other of log.others()) assert.deepEqual(other, log.snapshot());
});

test('a player whose answer was lost while the rules changed gets it all the same', () => {
  const log = logOf(
    world({
      shop: feature('linearizable', { lots: table(lots), log: removed }).commands({
        open: ({ lots: all, now }) => all.insert({ title: '', gold: 0, endsAt: now }),
      }),
    }),
  );
  log.ask('open', { title: 'rope' });
  const before = log.again();
  assert.equal(log.change(), 'done');
  assert.equal(log.again(), before);
});

test('gold that was set aside before a change is free again behind it', () => {
  const bidding = (level: number): readonly Feature[] =>
    world({
      shop: feature('linearizable', {
        holdings,
        bids: table({ lot: t.int.key, gold: t.int, bidder: t.player, level: t.int.default(level) }),
      }).commands({
        bid: takes({ gold: t.int }, ({ bids, holdings: purses, player }, { gold }) => {
          const found = bids.get(1);
          if (found !== undefined) purses.free(found.bidder, { gold: found.gold });
          const refused = purses.hold(player, { gold });
          if (refused) return reject(refused);
          bids.put({ lot: 1, gold, bidder: player });
          return gold;
        }),
      }),
    });
  const log = logOf(bidding(4), bidding(3));
  for (const player of [1, 2]) log.ask('enter', null, { player });
  assert.equal(log.ask('bid', { gold: 900 }, { player: 1 }), 900);
  assert.equal(log.change(), 'done');
  assert.equal(log.ask('bid', { gold: 950 }, { player: 2, code: 'two' }), 950);
  assert.equal(log.ask('bid', { gold: 1_000 }, { player: 1, code: 'two' }), 1_000);
  for (const other of log.others()) assert.deepEqual(other, log.snapshot());
});

test('what the rows do not fit is refused in the words of its author', () => {
  const changed = (columns: object): readonly Feature[] => {
    const parts = { lots: table({ ...lots, ...columns }), log: table({ at: t.id, text: t.text(80) }) };
    return world({ shop: feature('linearizable', parts as never) }) as readonly Feature[];
  };
  const gone = world({ shop: feature('linearizable', { lots: table(lots) }) });
  const cases: readonly (readonly [readonly Feature[], RegExp])[] = [
    [changed({ level: t.int }), /^shop\.lots\.level is new.*with level: ….default\(value\)$/],
    [changed({ gold: t.text(9) }), /^shop\.lots\.gold was a number and is text now/],
    [changed({ title: t.text(40).unique }), /^shop\.lots\.title can't be unique, .*"rope"/],
    [changed({ title: t.text(3) }), /^2 rows have values that shop\.lots\.title doesn't take any more, such as "rope"/],
    [gone, /^shop\.log is gone, and 2 rows are in it: .*\.was\('log'\).*`log: removed`$/],
  ];
  for (const [next, says] of cases) {
    const log = logOf(next);
    for (let count = 0; count < 2; count++) log.ask('open', { title: 'rope' });
    assert.equal(log.change(), 'rejected');
    assert.match(log.refusals.join(), says);
    assert.equal((log.ask('open', { title: 'a map' }) as { readonly title: string }).title, 'a map');
  }
});

test('players go on by the former rules where rows do not fit the new ones, but for calls that only these have', () => {
  const next = world({
    shop: feature('linearizable', { lots: table({ ...lots, level: t.int }), log: removed }).queries({
      all: ({ lots: all }) => all.all(),
      last: ({ lots: all }) => all.all(undefined, 1),
    }),
  });
  const log = logOf(next);
  log.ask('open', { title: 'rope' });
  assert.deepEqual(['all', 'last'].map(log.isHeldBack), [true, true], 'the rules are about to change');
  assert.equal(log.change(), 'rejected');
  assert.deepEqual(['all', 'last'].map(log.isHeldBack), [false, true]);
});

test('only what changes the bytes changes the version', () => {
  const versionOf = (columns: object): number | undefined =>
    world({ shop: feature('linearizable', { lots: table(columns as typeof lots) }) })[0]?.version;
  const version = versionOf({ lot: t.id, gold: t.int });
  assert.equal(versionOf({ lot: t.id, gold: t.int(0, 5).index.default(3) }), version);
  for (const gold of [t.int(-5, 5), t.text(5), t.int.optional])
    assert.notEqual(versionOf({ lot: t.id, gold }), version);
  assert.notEqual(versionOf({ lot: t.id, silver: t.int }), version);
});

test('a feature that has another name keeps its rows, its numbers, and what is due', () => {
  const store = feature('linearizable', { lots: table(lots), log: table({ at: t.id, text: t.text(80) }) })
    .commands({
      open: takes({ title: t.text(40) }, ({ lots: all, now }, { title }) =>
        all.insert({ title, gold: 0, endsAt: now + MINUTE_MS }),
      ),
    })
    .queries({ all: ({ lots: all }) => all.all().map(({ lot, gold }) => [lot, gold]) })
    .at('lots.endsAt', ({ lots: all }, { lot }) => void all.update(lot, { gold: 2 }));
  const [next] = world({ store: store.was('shop') });
  assert.ok(next !== undefined);
  const find = ({ name }: { readonly name: string }): Feature | undefined =>
    [...first, next].find((each) => each.name === name);
  const { machine } = createVersionedMachine(
    { founding: first.map((each) => versionOfFeature(each)), wanted: [versionOfFeature(next)], find },
    HERE,
  );
  const open = next.commands['open'] ?? assert.fail();
  let index = 0;
  const apply = (command: Uint8Array, timeMs: number) =>
    decodeReply(machine.apply({ index: ++index, timeMs, command }).reply);
  const ask = (title: string, timeMs: number) =>
    apply(
      encodeCommand({
        session: 5,
        sessionExpiresAtMs: 9e12,
        number: index + 1,
        answeredBelow: index + 1,
        player: 7,
        call: 'shop.open',
        args: encodeWith(open.args, { title }),
      }),
      timeMs,
    );
  ask('rope', 1_000);
  assert.equal(apply(machine.opening?.() ?? assert.fail(), 1_000).kind, 'done');
  assert.equal(ask('lamp', 62_000).kind, 'done', 'calls by the former name find it');
  const reply = decodeReply(
    machine.query(encodeQuery({ player: 7, call: 'store.all', args: new Uint8Array(0) }), index, 62_000),
  );
  assert.deepEqual(reply.kind === 'done' && JSON.parse(new TextDecoder().decode(reply.value.slice(1))), [
    [1, 2],
    [2, 0],
  ]);
});
