// Plays random regional rules with orders, and lists those whose goods have moved only in part.
//
// Each rule's first order makes a seal with the rule's number, and so does its last. The seals say which rules happened,
// and every owner must end with exactly the sum of those rules.
import assert from 'node:assert/strict';
import { type ContextOf, event, feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { Random } from '../../src/base/random.ts';
import { FIRST_ZONE_AT } from '../../src/sim/simulate/division.ts';

const KINDS = ['gold', 'ore', 'ingot'] as const;
const STARTS = ['command', 'cost', 'timer', 'turn', 'handler', 'met'] as const;
const [RULES_PER_ROUND, FIRST_COUNT] = [24, 8];
/** One place lies in the zone, and the other in the region's own log. */
const PLACES = [FIRST_ZONE_AT, { ...FIRST_ZONE_AT, lat: FIRST_ZONE_AT.lat - 900_000 }] as const;

/** A number is a player. `null` makes or destroys goods. */
type Side = number | 'left' | 'right' | null;
interface Step {
  readonly from: Side;
  readonly to: Side;
  readonly kind: (typeof KINDS)[number];
  readonly count: number;
}
interface Rule {
  readonly number: number;
  readonly start: (typeof STARTS)[number];
  readonly mill: number;
  readonly steps: readonly Step[];
  readonly isReported: boolean;
}

const goods = holdings.with({
  kinds: [{ kind: 'ore', stack: 5 }, { kind: 'ingot', stack: 5 }, { kind: 'seal' }],
  props: { rule: t.int },
  bag: 5,
});
const [asked, numbers] = [{ rule: t.text(1_000) }, t.list(t.int, 100)];
const parts = feature('regional', {
  goods,
  started: event(asked),
  mills: table({
    id: t.id,
    place: t.place,
    left: goods.bag(5),
    right: goods.bag(5),
    seals: goods.bag(400),
    waiting: t.list(asked.rule, 100),
    timerAt: t.time.optional,
    turnAt: t.time.optional,
    /** A rule notes itself here, or its report does. */
    noted: numbers,
    refused: numbers,
  }),
});
type Context = Pick<ContextOf<typeof parts>, 'goods' | 'mills'>;

const ruleIn = (json: string): Rule => JSON.parse(json) as Rule;
const isAmongBags = ({ steps }: Rule): boolean =>
  steps.every(({ from, to }) => typeof from !== 'number' && typeof to !== 'number');

function run(it: Context, rule: Rule) {
  const [{ number, steps }, mill] = [rule, it.mills.get(rule.mill)];
  if (!mill) return reject('no-mill');
  const seal = () => it.goods.give(mill.seals, 'seal', { props: { rule: number } });
  seal();
  for (const { kind, count, ...sides } of steps) {
    const [from, to] = [sides.from, sides.to].map((side) => (typeof side === 'string' ? mill[side] : side));
    const stake = kind === 'gold' ? { gold: count } : { stacks: { [kind]: count } };
    if (from && to) it.goods.move(from, to, stake);
    else if (from) it.goods.take(from, stake);
    else if (to && kind === 'gold') it.goods.earn(to, count);
    else if (to) it.goods.give(to, kind, { count });
  }
  const last = seal();
  if (rule.isReported) last.reportTo('ended', { id: mill.id, number });
  else if (isAmongBags(rule)) it.mills.update(mill.id, { noted: [...mill.noted, number] });
  return number;
}

/** Runs the mill's next rule of this kind, and says whether there was one. */
function runWaiting(it: Context, id: number, start: Rule['start']): boolean {
  const waiting = it.mills.get(id)?.waiting ?? [];
  const next = waiting.find((each) => ruleIn(each).start === start);
  if (next === undefined) return false;
  it.mills.update(id, { waiting: waiting.filter((each) => each !== next) });
  run(it, ruleIn(next));
  return true;
}

const yard = parts
  .commands({
    build: takes(
      { place: t.place },
      (it, { place }) => it.mills.insert({ place, waiting: [], noted: [], refused: [] }).id,
    ),
    push: takes(
      { id: t.int, place: t.place },
      ({ mills }, { id, place }) => void (mills.get(id) && mills.update(id, { place })),
    ),
    command: takes(asked, (it, { rule }) => run(it, ruleIn(rule))),
    cost: takes(asked, (it, { rule }) => run(it, ruleIn(rule)), { costs: () => ({ gold: 1 }) }),
    later: takes(asked, ({ mills, send, now }, { rule }) => {
      const mill = mills.get(ruleIn(rule).mill);
      if (ruleIn(rule).start === 'handler') send('started', { rule });
      else if (mill) mills.update(mill.id, { waiting: [...mill.waiting, rule], timerAt: now + 5, turnAt: now + 5 });
    }),
  })
  .queries({
    look: takes({ id: t.int }, (it, { id }) => {
      const mill = it.mills.get(id);
      if (!mill) return reject('no-mill');
      const seals = it.goods.of(mill.seals)?.items.map(({ props }) => props.rule) ?? [];
      return { ...mill, seals, left: it.goods.of(mill.left), right: it.goods.of(mill.right) };
    }),
  })
  // Each region gets the event, and only one has the mill.
  .on(parts, 'started', (it, { rule }) => void run(it, ruleIn(rule)))
  .at('mills.timerAt', (it, { id }) =>
    it.mills.update(id, { timerAt: runWaiting(it, id, 'timer') ? it.now + 5 : null }),
  )
  .at('mills.turnAt', (it, { id }) => it.mills.update(id, { turnAt: runWaiting(it, id, 'turn') ? it.now + 5 : null }), {
    sees: 5,
  })
  .met('mills.place', 5, (it, { id }) => runWaiting(it, id, 'met'))
  .reported('ended', { id: t.int, number: t.int }, ({ mills }, { kind }, { id, number }) => {
    const [mill, list] = [mills.get(id), kind === 'done' ? 'noted' : 'refused'] as const;
    if (mill) mills.update(id, { [list]: [...mill[list], number] });
  });

const field = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const land = feature('regional', {
  maps: tilemaps({ east: field, west: field }, { start: 'east', realms: true }),
}).queries({
  places: ({ maps }) => [maps.get('east').spawn, maps.get('west').spawn],
});

export interface PlayOptions {
  readonly seed: number;
  /** Each round has one fault. */
  readonly rounds: number;
  /** The world then has three shards and a zone, and a twin test judges it too. */
  readonly isDivided: boolean;
  /** The mills then stand in a second realm with a zone, and two of the players travel to and fro. */
  readonly realms?: 'founded' | 'grown';
}

async function openGame({ seed, isDivided, realms }: PlayOptions) {
  const options = { stock: [], topology: 'small', newPlayers: { gold: FIRST_COUNT } } as const;
  const features = { yard, ...(realms && { land }) } as { yard: typeof yard; land: typeof land };
  const shape = realms && { zones: 0, ...(realms === 'founded' ? { realms: ['eu', 'asia'] } : { shards: 1 }) };
  const game = await simulate(world(features, options), { seed, twin: isDivided, ...shape });
  if (realms === 'grown') await game.addRealm('asia');
  if (realms) await game.split('asia', { map: 'west' });
  return game;
}

async function open(options: PlayOptions) {
  const [{ seed, realms }, game] = [options, await openGame(options)];
  const enter = (name: string) => game.player(name, realms && 'asia');
  const players = [await enter('ann'), await enter('bob'), await enter('cid')] as const;
  const places = realms ? await players[0].land.places().orThrow() : PLACES;
  const mills = await Promise.all(places.map((place) => players[0].yard.build({ place }).orThrow()));
  const random = new Random(`orders ${seed}`);
  const pick = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length - 1)] as Item;
  const played: { readonly rule: Rule; readonly caller: number; readonly answer: unknown }[] = [];
  let number = 0;
  const start = async (drawn: Omit<Rule, 'number'>): Promise<void> => {
    const [me, rule] = [pick(players), { ...drawn, number: ++number }];
    const said = await me.yard[rule.start === 'command' || rule.start === 'cost' ? rule.start : 'later']({
      rule: JSON.stringify(rule),
    });
    played.push({ rule, caller: me.session.player, answer: said.kind === 'done' ? said.value : said.kind });
  };
  return { game, players, mills, random, pick, played, start, places, realms };
}
type Play = Awaited<ReturnType<typeof open>>;

function drawRule({ random, pick, players, mills }: Play): Omit<Rule, 'number'> {
  const sides: Side[] = ['left', 'right', null, ...pick([[], players.map(({ session }) => session.player)])];
  const steps = Array.from({ length: random.integer(1, 3) }, (): Step => {
    const from = pick(sides);
    const kind = pick(KINDS);
    return { from, to: pick(sides.filter((side) => side !== from)), kind, count: random.integer(1, 5) };
  });
  const start = pick([...STARTS, 'command', 'cost'] as const);
  return {
    start,
    mill: pick(mills),
    steps,
    isReported: (start !== 'command' && start !== 'cost') || random.integer(0, 3) === 0,
  };
}

function faultsOf({ game, pick, realms }: Play): readonly (() => void)[] {
  if (realms) {
    const victims = ['leader of realm asia', 'primary of realm asia'] as const;
    return [() => game.kill(pick(victims)), () => game.kill('leader of economy'), () => game.cut('asia')];
  }
  const shards =
    game.topology.zones.length > 0 ? (['economy', 'economy-2', 'economy-3'] as const) : (['economy'] as const);
  const logs = ['eu', ...game.topology.zones] as const;
  return [
    () => game.kill(`leader of ${pick(shards)}`),
    () => game.kill(`primary of ${pick(logs)}`),
    () => game.cut(pick(logs)),
  ];
}

async function playRound(play: Play, round: number): Promise<void> {
  const { game, players, mills, random, pick, places, realms } = play;
  const [calls, faultAt] = [new Array<PromiseLike<unknown>>(), random.integer(0, RULES_PER_ROUND - 1)];
  const faults = faultsOf(play);
  for (let at = 0; at < RULES_PER_ROUND; at++) {
    calls.push(play.start(drawRule(play)));
    if (at % 6 === 3) calls.push(pick(players).yard.push({ id: pick(mills), place: pick(places) }));
    const traveller = realms && at % 12 === 1 ? players[at === 1 ? 1 : 2].session : undefined;
    if (traveller) calls.push(traveller.travel(traveller.realm === 'eu' ? 'asia' : 'eu'));
    if (at === faultAt) faults[round % faults.length]?.();
    if (at % 3 === 0) await game.pass(`${random.integer(1, 20)} ms`);
  }
  await game.pass(`${random.integer(1, 1_500)} ms`);
  await game.heal();
  await Promise.all(calls);
  for (const me of players) me.position.enter(realms ? undefined : pick(PLACES));
  await game.pass('500 ms');
}

async function judge({ players, mills, played }: Play) {
  const faults: string[] = [];
  const rows = await Promise.all(mills.map((id) => players[0].yard.look({ id }).orThrow()));
  const owed = new Map<string, number>();
  const book = (side: Side, mill: number, kind: string, count: number): void => {
    const key = `${kind} of ${typeof side === 'number' ? 'player' : `mill ${mill}`} ${side}`;
    if (side !== null) owed.set(key, (owed.get(key) ?? 0) + count);
  };
  const count = (list: 'seals' | 'noted' | 'refused', { number }: Rule): number =>
    rows.flatMap((row) => row[list]).filter((each) => each === number).length;
  for (const { rule, caller, answer } of played) {
    const [seals, name] = [count('seals', rule), JSON.stringify(rule)];
    if (seals !== 0 && seals !== 2) faults.push(`${name} has ${seals} seals`);
    if (answer === (seals > 0 ? 'rejected' : rule.number)) faults.push(`${name} has the wrong answer ${answer}`);
    if ((rule.isReported || isAmongBags(rule)) && count('noted', rule) !== seals / 2)
      faults.push(`${name} has wrong rows`);
    if (count('noted', rule) + count('refused', rule) > 1) faults.push(`${name} was reported twice`);
    if (seals > 0 && rule.start === 'cost') book(caller, 0, 'gold', -1);
    for (const step of seals > 0 ? rule.steps : []) {
      book(step.from, rule.mill, step.kind, -step.count);
      book(step.to, rule.mill, step.kind, step.count);
    }
  }
  for (const me of players) {
    const { gold, stacks } = await me.holdings.mine().orThrow();
    for (const held of [...stacks, { kind: 'gold', count: gold - FIRST_COUNT }])
      book(me.session.player, 0, held.kind, -held.count);
  }
  for (const row of rows) {
    for (const side of ['left', 'right'] as const) {
      const { gold, stacks } = row[side] ?? assert.fail();
      for (const [kind, held] of Object.entries({ ...stacks, gold })) book(side, row.id, kind, -held);
    }
  }
  for (const [key, rest] of owed) if (rest !== 0) faults.push(`the ${key} is off by ${rest}`);
  const done = played.filter(({ rule }) => count('seals', rule) > 0).map(({ rule }) => rule.start);
  const refused = played.filter(({ rule, answer }) => answer === 'rejected' || count('refused', rule) > 0);
  return { faults, done, refused: refused.map(({ rule }) => rule.start) };
}

/** Returns the faults, and how the done and the refused rules were started. */
export async function playOrders(options: PlayOptions): ReturnType<typeof judge> {
  const play = await open(options);
  const { game, players, mills } = play;
  for (const mill of mills) {
    const sides: Side[] = ['left', 'right', ...(mill === mills[0] ? players.map(({ session }) => session.player) : [])];
    const steps = sides.flatMap((to) => KINDS.slice(1).map((kind) => ({ from: null, to, kind, count: FIRST_COUNT })));
    await play.start({ start: 'command', mill, steps, isReported: false });
  }
  for (let round = 0; round < options.rounds; round++) await playRound(play, round);
  await game.pass('3 s');
  game.check();
  const verdict = await judge(play);
  if (options.isDivided) assert.equal((await game.twin()).difference, null);
  return verdict;
}
