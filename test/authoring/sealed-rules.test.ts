// A rule gets its own time and chance from the built-in functions, and nothing else of its machine.
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { hostname } from 'node:os';
import test, { type TestContext } from 'node:test';
import { effect, feature, layer, t, table, takes, tilemaps, world } from 'bluemarble';
import { type AnyCalls, simulate } from 'bluemarble/test';
import { asStudioWork } from '../../src/adapters/node/processes/stray-faults.ts';
import { sealMachine } from '../../src/base/sealing/seal.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { type Tolls, tollWorld } from '../support/toll-feature.ts';

/** Returns the result or the error of a command, and then of a query. */
function decided(rule: (now: number) => unknown): readonly unknown[] {
  sealMachine(globalThis);
  const run = ({ now }: { readonly now: number }) => rule(now) as object;
  const inn = feature('linearizable', { talks: table({ id: t.id }) })
    .commands({ act: run })
    .queries({ look: run });
  const group = new AuthoredGroup(world({ inn }));
  const ann = group.player(1);
  return ['inn.act', 'inn.look'].map((call) => ann(call)).map((each) => group.faults.shift() ?? each);
}

function keepTimeZone(context: TestContext): void {
  const { TZ } = process.env;
  context.after(() => (TZ === undefined ? delete process.env['TZ'] : (process.env['TZ'] = TZ)));
}

const TEXTS = [
  ...['2027', '2027-03', '2027-03-14', '2027-3-4', '2027-03-14T02:30', '2027-03-14 02:30:05.5', '2027-03-14T02:30Z'],
  ...['2027-03-14T02:30-04:00', 'March 14, 2027', '3/14/2027 2:30 PM', '14 Mar 2027 02:30 +0100', 'Mar 14 2027 EST'],
  ...['Sun Mar 14 2027 02:30:00 GMT+0100 (CET)', 'Mar 14 2027 (GMT)', 'soon', ''],
];

function dates(): readonly string[] {
  const at = new Date(2027, 2, 14, 2, 30);
  const parsed = TEXTS.flatMap((text) => [Date.parse(text), new Date(text).getTime()]);
  const written = [at.toLocaleString('de'), new Intl.DateTimeFormat('fr', { timeStyle: 'long' }).format(at)];
  const named = at.toLocaleTimeString('de', { timeZone: 'Asia/Tokyo' });
  const parts = [at.getTime(), at.getDay(), at.getHours(), at.getTimezoneOffset(), at.setHours(0), at.toDateString()];
  return [...parsed, ...written, named, ...parts, String(at).split('(')[0], new Date(NaN)].map(String);
}

test('dates in a rule work as on a machine in UTC', (context) => {
  keepTimeZone(context);
  process.env['TZ'] = 'UTC';
  const inUtc = dates();
  process.env['TZ'] = 'America/St_Johns';
  assert.deepEqual(decided(dates), [inUtc, inUtc]);
  assert.notDeepEqual(dates(), inUtc);
});

test("every clock shows the rule's now", () => {
  const plain = (now: number) => [Date.now(), new Date().getTime(), performance.now()].every((each) => each === now);
  assert.deepEqual(decided(plain), [true, true]);
  const { format } = new Intl.DateTimeFormat('en', { dateStyle: 'long', timeStyle: 'long' });
  const others = (now: number) =>
    process.hrtime.bigint() === BigInt(now) * 1_000_000n &&
    process.hrtime(process.hrtime()).join() === '0,0' &&
    performance.timeOrigin === 0 &&
    format() === format(now) &&
    Date() === String(new Date(now));
  assert.deepEqual(decided(others), [true, true]);
});

test('a format that an effect leaves behind gives rules the same text on every machine', async (context) => {
  keepTimeZone(context);
  process.env['TZ'] = 'Asia/Tokyo';
  sealMachine(globalThis);
  const [format, hour, nowMs] = await asStudioWork(async () => {
    await Promise.resolve();
    return [
      new Intl.DateTimeFormat(undefined, { hour: '2-digit', hourCycle: 'h23' }),
      new Date(0).getHours(),
      Date.now(),
    ] as const;
  });
  assert.deepEqual(
    decided(() => format.format(0)),
    ['00', '00'],
  );
  assert.deepEqual([hour, nowMs > 0, format.formatToParts().length, new Date(0).getHours()], [0, true, 1, 9]);
});

test('a rule finds no environment, and is refused secrets and facts of its machine', () => {
  assert.deepEqual(
    decided(() => ({ ...process.env })),
    [{}, {}],
  );
  for (const rule of [() => randomInt(6), () => crypto.randomUUID(), () => hostname(), () => process.memoryUsage()])
    for (const each of decided(rule)) assert.match(String(each), /RuleError: inn.\w+ calls (?:crypto|os|process)\./);
});

test('an index never gets the time or the chance of the rule that writes its row', () => {
  sealMachine(globalThis);
  const talks = table({ id: t.id }).foundBy({ day: () => [Date.now()] });
  const inn = feature('linearizable', { talks }).commands({
    talk: (context) => [context.talks.insert({}), context.talks.by('day', 0)],
  });
  const group = new AuthoredGroup(world({ inn }));
  assert.equal(group.player(1)('inn.talk'), 'faulty-call');
  assert.match(group.faults.join(), /calls Date.now\(\)/);
});

test('a tile has its own numbers, whoever reads it first, and an effect keeps the real machine', async () => {
  const maps = tilemaps(
    { isle: { rows: ['........'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } },
    { start: 'isle' },
  );
  const ground = layer(
    { ore: t.int(0, 99) },
    { generate: () => ({ ore: Math.floor(Math.random() * 100) + Date.now() }) },
  );
  const seen: unknown[] = [];
  const peek = effect({ takes: {} }, () => void seen.push(process.env['PATH'], randomInt(1)));
  const isle = feature('regional', { maps, ground, peek }).commands({
    dig: takes({ x: t.int }, (context, { x }) => {
      context.peek.start({});
      return context.ground.get({ x, y: 0 })?.ore ?? null;
    }),
  });
  for (const [seed, order] of [
    [0, 1, 2],
    [2, 1, 0],
  ].entries()) {
    const game = await simulate(world({ isle }, { stock: [], topology: 'small' }), {
      seed,
      effects: { 'isle.peek': { secrets: {} } },
    });
    const ann = await game.player('ann');
    ann.position.enter();
    const ores = [];
    for (const x of order) ores[x] = await ann.isle.dig({ x }).orThrow();
    // Stored worlds generate their land from these numbers, so never change them.
    assert.deepEqual(ores, [48, 55, 25]);
    for (let tries = 0; tries < 20 && seen.length === 0; tries++) await game.pass('1 s');
  }
  assert.deepEqual(seen.slice(0, 2), [process.env['PATH'], 0]);
});

test('all copies of a hand-written feature get the same values in a command and in a migration', async () => {
  const seen = new Set<string>();
  const look = (): void => void seen.add(`${Date.now()} ${Math.random()} ${process.env['PATH']}`);
  const [tolls] = tollWorld({ rule: look }) as readonly Feature[] as [Feature];
  const convert = (former: Tolls): Tolls => {
    look();
    return { ...former, paid: Math.floor(Math.random() * 1_000), hours: [Date.now()] };
  };
  const game = await simulate(world({}, { stock: [] }, tolls));
  await (await game.player<AnyCalls>('ann'))['tolls']?.['try']?.().orThrow();
  game.check();
  assert.equal(seen.size, 1);
  await game.publish(world({}, { stock: [] }, { ...tolls, version: 2, migrate: { 1: convert } }));
  game.check();
  assert.ok(seen.size > 1);
  for (const each of seen) assert.match(each, /^\d{13} 0\.\d+ undefined$/);
});
