// Plays random regional rules that change rows and then may be refused, and lists the rows that are out of step.
//
// Each rule's goods include a seal with its number. So the seals say which rules happened, and the rows must show exactly those.
import assert from 'node:assert/strict';
import { type ContextOf, event, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { Random } from '../../src/base/random.ts';
import { FIRST_ZONE_AT } from '../../src/sim/simulate/division.ts';

const STARTS = ['order', 'cost', 'request', 'timer', 'handler'] as const;
const WRITES = ['insert', 'delete', 'count', 'tally', 'set', 'send', 'copy'] as const;
const RULES_PER_ROUND = 16;
/** One place lies in the zone, and the other in the region's own log. */
const PLACES = [FIRST_ZONE_AT, { ...FIRST_ZONE_AT, lat: FIRST_ZONE_AT.lat - 900_000 }] as const;

const asked = {
  number: t.int,
  player: t.player,
  mill: t.int,
  price: t.int,
  writes: t.list(t.word(...WRITES), WRITES.length),
  /** A rule for the outcome may only listen, or undo the counts by hand. */
  hearer: t.word('none', 'listens', 'undoes'),
};
interface Rule {
  readonly number: number;
  readonly player: number;
  readonly mill: number;
  readonly price: number;
  readonly writes: readonly (typeof WRITES)[number][];
  readonly hearer: 'none' | 'listens' | 'undoes';
}

const goods = holdings.with({ kinds: [{ kind: 'seal' }], props: { rule: t.int }, bag: 200 });
const pay = takes(asked, ({ goods, player }: ContextOf<typeof vault>, { number, price }) => {
  const refused = goods.take(player, { gold: price }) ?? goods.give(player, 'seal', { props: { rule: number } });
  return refused && reject(refused);
});
const vault = feature('linearizable', { goods });
const shop = vault.requests({ pay, payHeard: pay });

function yardOf(isChanged: boolean) {
  const parts = feature('regional', {
    goods,
    started: event(asked),
    cheered: event({ player: t.player, number: t.int }),
    cheers: table({ player: t.player.key, sum: t.counter }),
    copies: table({ mill: t.int.key.index, number: t.int.key }).zonedBy('mill', { of: 'mills' }),
    mills: table({ id: t.id, place: t.place, turns: t.counter, ...(isChanged && { paint: t.int.default(3) }) }),
    marks: table({ mill: t.int.key.index, number: t.int.key }).zonedBy('mill', { of: 'mills' }),
    tickets: table({ player: t.player.key, number: t.int.key, ...(isChanged && { isNew: t.flag.default(true) }) }),
    tallies: table({ player: t.player.key, sum: t.counter }),
    levels: table({ player: t.player.key, level: t.int }),
    jobs: table({ id: t.id, mill: t.int.index, rule: t.object(asked), at: t.time }).zonedBy('mill', { of: 'mills' }),
  });
  type Context = Pick<
    ContextOf<typeof parts>,
    'goods' | 'mills' | 'marks' | 'tickets' | 'tallies' | 'levels' | 'copies' | 'send'
  >;
  const count = (it: Context, { writes, player, mill }: Rule, by: number): void => {
    const place = it.mills.get(mill)?.place;
    if (place && writes.includes('count')) it.mills.add(mill, { place, turns: by });
    if (writes.includes('tally')) it.tallies.add(player, { sum: by });
  };
  const write = (it: Context, rule: Rule): void => {
    const { writes, number, player, mill } = rule;
    count(it, rule, number);
    if (writes.includes('send')) it.send('cheered', { player, number });
    // A copy of another rule's mark stays, even if that rule is refused.
    if (writes.includes('copy')) for (const mark of it.marks.by('mill', mill)) it.copies.put(mark);
    if (writes.includes('insert')) it.marks.insert({ mill, number });
    if (writes.includes('delete')) it.tickets.delete({ player, number });
    if (writes.includes('set')) it.levels.put({ player, level: (it.levels.get(player)?.level ?? 0) + number });
  };
  const order = (it: Context, rule: Rule) => {
    if (!it.mills.get(rule.mill)) return reject('no-mill');
    write(it, rule);
    it.goods.take(rule.player, { gold: rule.price });
    const seal = it.goods.give(rule.player, 'seal', { props: { rule: rule.number } });
    if (rule.hearer !== 'none') seal.reportTo('ended', rule);
    return undefined;
  };
  const hear = (it: Context, { kind }: { kind: string }, rule: Rule): void => {
    const others = rule.writes.includes('copy') ? it.marks.by('mill', rule.mill) : [];
    for (const mark of others) if (mark.number !== rule.number) it.copies.put(mark);
    if (kind === 'rejected' && rule.hearer === 'undoes' && it.mills.get(rule.mill)) count(it, rule, -rule.number);
  };
  return parts
    .commands({
      build: takes({ place: t.place }, ({ mills }, { place }) => mills.insert({ place }).id),
      push: takes({ id: t.int, place: t.place }, ({ mills }, { id, place }) => {
        if (mills.get(id)) mills.update(id, { place });
      }),
      issue: takes({ count: t.int }, ({ tickets, player }, { count: last }) => {
        for (let number = 1; number <= last; number++) tickets.insert({ player, number });
      }),
      order: takes(asked, order),
      cost: takes(asked, order, { costs: () => ({ gold: 1 }) }),
      request: takes(asked, (it, rule) => {
        if (!it.mills.get(rule.mill)) return reject('no-mill');
        write(it, rule);
        return it.ask(shop, rule.hearer === 'none' ? 'pay' : 'payHeard', rule);
      }),
      timer: takes(asked, ({ mills, jobs, now }, rule) => {
        if (mills.get(rule.mill)) jobs.insert({ mill: rule.mill, rule, at: now + 5 });
      }),
      handler: takes(asked, ({ send }, rule) => send('started', rule)),
    })
    .queries({
      mill: takes({ id: t.int }, ({ mills, marks, copies }, { id }) => {
        const mill = mills.get(id);
        const numbers = (rows: typeof marks) => rows.by('mill', id).map(({ number }) => number);
        return mill ? { turns: mill.turns, marks: numbers(marks), copies: numbers(copies) } : reject('no-mill');
      }),
      mine: takes({ count: t.int }, ({ tickets, tallies, levels, cheers, player }, { count: length }) => ({
        torn: Array.from({ length }, (_, at) => at + 1).filter((number) => !tickets.get({ player, number })),
        sum: tallies.get(player)?.sum ?? 0,
        level: levels.get(player)?.level ?? 0,
        cheers: cheers.get(player)?.sum ?? 0,
      })),
    })
    .on(parts, 'started', (it, rule) => void order(it, rule))
    .on(parts, 'cheered', ({ cheers }, { player, number }) => void cheers.add(player, { sum: number }))
    .at('jobs.at', (it, { id, rule }) => {
      it.jobs.delete(id);
      order(it, rule);
    })
    .reported('ended', asked, hear)
    .replied(shop, 'payHeard', hear);
}

const field = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ east: field, west: field }, { start: 'east', realms: true });
const land = feature('regional', { maps }).queries({ spawn: (it) => it.maps.get('west').spawn });

export interface RefusalOptions {
  readonly seed: number;
  /** Each round has one fault. */
  readonly rounds: number;
  /** A `whole` world gets a publish. The others have a zone, and a `twin` also has shards. */
  readonly shape: 'whole' | 'twin' | 'realm';
}

function worldOf({ shape }: RefusalOptions, isChanged: boolean) {
  const yard = yardOf(isChanged);
  const features = { shop, yard, ...(shape === 'realm' && { land }) };
  return world(features as Required<typeof features>, { stock: [], topology: 'small', newPlayers: { gold: 60 } });
}

async function open(options: RefusalOptions) {
  const { seed, shape, rounds } = options;
  const shapes = { whole: {}, twin: { twin: true }, realm: { realms: ['eu', 'asia'] } };
  const game = await simulate(worldOf(options, false), { seed, ...shapes[shape] });
  if (shape === 'realm') await game.split('asia', { map: 'west' });
  const enter = (name: string) => game.player(name, shape === 'realm' ? 'asia' : undefined);
  const players = [await enter('ann'), await enter('bob')] as const;
  const places = shape === 'realm' ? [await players[0].land.spawn().orThrow()] : PLACES;
  const mills = await Promise.all(places.map((place) => players[0].yard.build({ place }).orThrow()));
  const count = rounds * RULES_PER_ROUND;
  for (const me of players) await me.yard.issue({ count }).orThrow();
  const random = new Random(`refusals ${seed}`);
  const pick = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length - 1)] as Item;
  const played: { readonly rule: Rule; readonly start: string; readonly answer: string }[] = [];
  return { ...options, game, players, places, mills, count, random, pick, played };
}
type Play = Awaited<ReturnType<typeof open>>;

async function playRule({ players, mills, random, pick, played }: Play, number: number): Promise<void> {
  const [me, start] = [pick(players), pick(STARTS)];
  const isCommand = start !== 'timer' && start !== 'handler';
  const rule = {
    number,
    player: me.session.player,
    mill: pick(mills),
    price: pick([1, 2, 1_000]),
    writes: WRITES.filter(() => random.integer(0, 2) > 0),
    hearer: isCommand ? pick(['none', 'listens', 'undoes'] as const) : 'none',
  };
  const { kind } = await me.yard[start](rule);
  played.push({ rule, start, answer: isCommand ? kind : '' });
}

async function playRound(play: Play, round: number): Promise<void> {
  const { game, players, mills, places, random, pick, shape } = play;
  const logs = ['eu', ...game.topology.zones] as const;
  const faults =
    shape === 'realm'
      ? [() => game.kill('primary of realm asia'), () => game.kill('leader of realm asia'), () => game.cut('asia')]
      : [() => game.kill(`primary of ${pick(logs)}`), () => game.kill('leader of economy'), () => game.cut(pick(logs))];
  const [calls, faultAt] = [new Array<PromiseLike<unknown>>(), random.integer(0, RULES_PER_ROUND - 1)];
  for (let at = 0; at < RULES_PER_ROUND; at++) {
    calls.push(playRule(play, round * RULES_PER_ROUND + at + 1));
    if (at % 4 === 3) calls.push(pick(players).yard.push({ id: pick(mills), place: pick(places) }));
    if (at === faultAt) faults[round % faults.length]?.();
    if (at === faultAt && round === 1 && shape === 'whole') calls.push(game.publish(worldOf(play, true)));
    if (at % 3 === 0) await game.pass(`${random.integer(1, 20)} ms`);
  }
  await game.pass(`${random.integer(1, 1_000)} ms`);
  await game.heal();
  await Promise.all(calls);
}

async function judge({ players, mills, played, count, seed, shape }: Play): Promise<readonly string[]> {
  const items = await Promise.all(players.map(async (me) => (await me.holdings.mine().orThrow()).items));
  const seals = items.flat().map(({ props }) => props?.rule);
  const done = played.map(({ rule }) => rule).filter(({ number }) => seals.includes(number));
  const numbers = (write: Rule['writes'][number], of: Partial<Rule>): number[] =>
    done
      .filter((rule) => rule.writes.includes(write) && (of.mill ?? of.player) === (of.mill ? rule.mill : rule.player))
      .map(({ number }) => number)
      .sort((one, other) => one - other);
  const sum = (...words: Parameters<typeof numbers>): number => numbers(...words).reduce((all, each) => all + each, 0);
  const where = `in seed ${seed} of a ${shape} world`;
  assert.equal(seals.length, done.length, `each rule happens once ${where}`);
  for (const mill of mills) {
    const { turns, marks, copies } = await players[0].yard.mill({ id: mill }).orThrow();
    assert.deepEqual(
      copies.filter((each) => !marks.includes(each)),
      [],
      `a rule has read an unpaid row ${where}`,
    );
    const found = [turns, marks.toSorted((one, other) => one - other)];
    assert.deepEqual(found, [sum('count', { mill }), numbers('insert', { mill })], `a mill is out of step ${where}`);
  }
  for (const me of players) {
    const of = { player: me.session.player };
    const wanted = {
      torn: numbers('delete', of),
      sum: sum('tally', of),
      level: sum('set', of),
      cheers: sum('send', of),
    };
    assert.deepEqual(await me.yard.mine({ count }).orThrow(), wanted, `a player is out of step ${where}`);
  }
  for (const { rule, answer } of played)
    assert.notEqual(answer, done.includes(rule) ? 'rejected' : 'done', `the answer to ${rule.number} ${where}`);
  return played.map(({ rule, start }) => `${start} ${done.includes(rule) ? 'done' : 'refused'}`);
}

/** Throws if rows and goods are out of step. Returns how each rule began and ended. */
export async function playRefusals(options: RefusalOptions): Promise<readonly string[]> {
  const play = await open(options);
  for (let round = 0; round < options.rounds; round++) await playRound(play, round);
  await play.game.pass('2 s');
  play.game.check();
  const ends = await judge(play);
  if (options.shape === 'twin') assert.equal((await play.game.twin()).difference, null);
  return ends;
}
