// Plays a small game on several shards with letters in a random order, and compares it with one log.
//
// The rules choose their players by what they read and draw. A push from each rule shows when it was decided.
import assert from 'node:assert/strict';
import { Random } from '../../src/base/random.ts';
import { event, feature, holdings, push, t, table, takes, world } from '../../src/index.ts';
import { LinkedHomes, type Loose } from './linked-homes.ts';

const [GOLD, PLAYERS, CALLS, LOT_MS] = [10, 7, 40, 15];

/** The game and the plain model share these rules. */
const RULES: Record<string, (context: Loose, call: Loose) => number> = {
  buy: ({ gold, add }, { me }) => (gold(me) < 1 ? -1 : add(me, -1)),
  give: ({ gold, add }, { me, other }) => (gold(me) < 3 ? -1 : add(me, -3) + add(other, 3)),
  steal: ({ gold, add, dice }, { me, other }) => (dice % 2 || gold(other) < 1 ? -1 : add(other, -1) + add(me, 1)),
  tithe({ gold, add }, { me, other }) {
    const third = 1 + (gold(other) % PLAYERS);
    return gold(third) < 2 ? -1 : add(third, -2) + add(1 + (gold(third) % PLAYERS), 1) + add(me, 1);
  },
  bid({ gold, add, lot, setLot, now }, { me, other }) {
    const { bid = 0, bidder = 0, seller = other, endsAt = now + LOT_MS } = lot() ?? {};
    if (gold(me) <= bid) return -1;
    if (bidder > 0) add(bidder, bid);
    setLot({ id: 1, bid: bid + 1, bidder: me, seller, endsAt });
    return add(me, -bid - 1);
  },
  close({ add, lot, setLot }) {
    const { seller, bid } = lot();
    setLot(undefined);
    return add(seller, bid);
  },
};
const ASKED = Object.keys(RULES).filter((name) => name !== 'close');

/** Holds the number that each call has drawn in its first try. */
const firstDice = new Map();

function run({ holdings: goods, lots, random, tell, now }: Loose, call: Loose) {
  const dice = random.int(0, 1_000_000);
  if (!firstDice.has(call.id)) firstDice.set(call.id, dice);
  const gold = (player: number) => goods.of(player)?.gold ?? 0;
  const add = (player: number, more: number) =>
    (more < 0 ? goods.spend(player, -more) : goods.earn(player, more)) ?? gold(player);
  const setLot = (lot: unknown) => (lot === undefined ? lots.delete(1) : lots.put(lot));
  const answer = RULES[call.rule]?.({ gold, add, dice, now, setLot, lot: () => lots.get(1) }, call);
  tell(1, 'decided', { json: JSON.stringify({ ...call, answer, now }) });
  return answer;
}

const asked = { id: t.int, rule: t.text(16), me: t.player, other: t.player };
const fieldParts = feature('regional', { happened: event(asked) });
const town = feature('linearizable', {
  holdings,
  lots: table({ id: t.int.key, bid: t.int, bidder: t.int, seller: t.int, endsAt: t.time }),
  decided: push({ json: t.text(200) }),
})
  .commands({ call: takes(asked, run) })
  .requests({ request: takes(asked, run) })
  .on(fieldParts, 'happened', (context, call) => void run(context, call))
  .at('lots.endsAt', (context, { endsAt }) => void run(context, { id: endsAt, rule: 'close' }));
const field = fieldParts.commands({
  event: takes(asked, ({ send }, call) => send('happened', call)),
  request: takes(asked, ({ ask }, call) => ask(town, 'request', call)),
});
const game = world({ town, field }, { stock: [], newPlayers: { gold: GOLD } });

/** Throws if the shards differ from one log. Returns how many rules the hub and the homes have decided. */
export function playSchedule(seed: number | string, { hasRealms = false } = {}) {
  const random = new Random(seed);
  const homes = new LinkedHomes(game, random.integer(2, 5));
  if (hasRealms) homes.spreadOverRealms();
  for (let player = 1; player <= PLAYERS; player++) homes.enter(player);
  firstDice.clear();
  const [calls, pace] = [new Array<Loose>(), random.integer(2, 8)];
  while (calls.length < CALLS) {
    if (random.chance(1, pace)) calls.push(askOne(homes, random, calls.length));
    else disturb(homes, random);
  }
  // No time limit is reached, so a lost letter shows as a call without an answer.
  homes.settle();
  homes.pass(1_500);
  assert.deepEqual(
    calls.filter(({ answer }) => answer() === undefined),
    [],
    'every call ends',
  );
  homes.pass(1_500);
  compare(homes, calls);
  const inHub = homes.pushes.filter(({ log }) => log === homes.hub).length;
  return { inHub, atHome: homes.pushes.length - inHub };
}

function askOne(homes: LinkedHomes, random: Random, id: number) {
  const [me, other] = [random.integer(1, PLAYERS), random.integer(1, PLAYERS)];
  const call = { id, rule: random.pick(ASKED), me, other };
  const way = random.pick(['town.call', 'town.call', 'town.call', 'field.event', 'field.request']) ?? '';
  const answer = homes.ask(me, way, call, way === 'town.call' ? undefined : homes.region);
  return { ...call, way, answer, line: way === 'field.event' ? way : `${way} ${me}` };
}

export function disturb(homes: LinkedHomes, random: Random) {
  const [dice, shard] = [random.integer(1, 100), random.pick(homes.shards) ?? homes.hub];
  if (dice <= 2) return shard.restart();
  if (dice <= 5) {
    const player = random.integer(1, PLAYERS);
    return homes.hub.serve('shards.move', { from: player, upTo: player, to: shard.number });
  }
  if (dice <= 15) return homes.wait(dice === 15 ? 400 : 3);
  if (dice <= 25) return shard.tick();
  const from = random.pick([homes.hub, ...homes.logs])?.number ?? 0;
  const batch = random.pick(homes.logs.flatMap((to) => homes.pending(from, to.number) ?? []));
  if (batch === undefined) return undefined;
  const events = batch.events.slice(0, random.integer(1, 4));
  return homes.acknowledge(from, batch.to, homes.deliver({ ...batch, events }));
}

function compare(homes: LinkedHomes, calls: Loose[]) {
  assert.deepEqual(homes.faults, []);
  const decided = homes.pushes.flatMap(({ push: name, value }) =>
    name === 'town.decided' ? JSON.parse(value.json) : [],
  );
  const ofCalls = decided.flatMap(({ id }) => calls[id] ?? []);
  const linesOf = (some: Loose[]) => Object.groupBy(some, ({ line }) => line);
  assert.deepEqual(linesOf(ofCalls), linesOf(calls), 'each rule is decided once, in the order of its line');
  const purses: Loose = Array.from({ length: PLAYERS + 1 }, () => GOLD);
  let lot: Loose;
  const plain = {
    gold: (player: number) => purses[player],
    add: (player: number, more: number) => (purses[player] += more),
    lot: () => lot,
    setLot: (next: unknown) => (lot = next),
  };
  for (const call of decided) {
    const { id, rule, now, answer } = call;
    assert.ok(rule !== 'bid' || now < (lot?.endsAt ?? Infinity), 'no bid overtakes the end of its lot');
    assert.equal(
      answer,
      RULES[rule]?.({ ...plain, now, dice: firstDice.get(id) }, call),
      `${rule} answers as on one log`,
    );
    if (rule !== 'close' && calls[id].way !== 'field.event') assert.equal(calls[id].answer().value, answer);
  }
  for (let player = 1; player <= PLAYERS; player++) assert.equal(homes.goodsOf(player).gold, purses[player]);
  for (const log of homes.shards) {
    assert.ok(log.replaysAlike(), 'a copy that never restarted has the same state');
    const { waiting, loans } = log.query(0, '$homes.standing').value;
    assert.deepEqual([waiting, loans, log.query(0, 'shards.audit').value.miscounts], [0, 0, 0]);
  }
}
