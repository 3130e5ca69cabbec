// Guesses and `synced` with the shipped client and gateways: each value that a game is shown counts each command once.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { event, feature, holdings, mirror, reject, t, table, takes, world } from 'bluemarble';
import type { Pending } from 'bluemarble/client';
import { type Game, simulate } from 'bluemarble/test';
import { Random } from '../../src/base/random.ts';
import { EventOutbox } from '../../src/services/events/event-outbox.ts';
import { PlayerSession } from '../../src/services/gateway/player-session.ts';
import { liveSeeds } from '../support/live/property.ts';
import { sampleOf } from '../support/sample.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
/** Each kind of change has digits of its own. A player's commands add 1, and the rules refuse `TOO_MUCH`. */
const TOO_MUCH = 1_000;
const GIFT = 100_000;

const goods = holdings.with({ kinds: [{ kind: 'sword' }] });
const counts = () => table({ player: t.player.key, count: t.counter });
const change = { to: t.player, more: t.int };
const belt = feature('regional', { counts: counts(), found: event(change) })
  .commands({
    add: takes(change, (c, { to, more }) =>
      more === TOO_MUCH ? reject('no') : void c.counts.add(to, { count: more }),
    ),
    find: takes(change, ({ send }, args) => (args.more === TOO_MUCH ? reject('no') : send('found', args))),
  })
  .queries({ count: ({ counts, player }) => counts.get(player)?.count ?? 0 });
const pack = feature('linearizable', { goods, counts: counts().ownedBy('player') })
  .commands({
    add: takes(change, (c, { to, more }) =>
      more === TOO_MUCH ? reject('no') : void c.counts.add(to, { count: more }),
    ),
    earn: takes(change, (c, { to, more }) => (more === TOO_MUCH ? reject('no') : void c.goods.earn(to, more))),
  })
  .on(belt, 'found', ({ counts }, { to, more }) => {
    // With shards, the event waits in the hub for the next player's rows.
    counts.get(to + 1);
    counts.add(to, { count: more });
  })
  .queries({ count: ({ counts, player }) => counts.get(player)?.count ?? 0 });
const field = feature('regional', { goods, copies: mirror(pack, 'counts') })
  .commands({
    loot: takes(change, (c, { to, more }) => (more === TOO_MUCH ? reject('no') : void c.goods.earn(to, more).alone())),
  })
  .queries({ count: ({ copies, player }) => copies.get(player)?.count ?? 0 });
const played = world({ belt, pack, field }, { stock: [], newPlayers: { gold: 0, items: [] } });
const far = { walking: true, pingMs: 150, jitterMs: 30 } as const;

type Sent = Pending<unknown, string>;
interface Made {
  readonly more: number;
  outcome?: string;
}

/** Records what one watch shows, with the commands that had been made and answered by then. */
class Screen {
  readonly made: Made[] = [];
  readonly #frames: { readonly value: number; readonly made: readonly (readonly [Made, boolean])[] }[] = [];

  readonly show = (value: number): void => {
    this.#frames.push({ value, made: this.made.map((each) => [each, each.outcome !== undefined]) });
  };

  get value(): number {
    return this.#frames.at(-1)?.value ?? Number.NaN;
  }

  /** A done command counts from its call on. A failed one counts until its answer, and an uncertain one at most once. */
  check(name: string): void {
    let gifts = 0;
    for (const [place, { value, made }] of this.#frames.entries()) {
      const count = (holds: (each: Made, isAnswered: boolean) => boolean): number =>
        made.filter(([each, isAnswered]) => holds(each, isAnswered)).length;
      const least = count(({ outcome }) => outcome === 'done');
      const most = count(({ more, outcome }, isOver) => more === 1 && (!isOver || outcome !== 'unavailable'));
      const [own, refused] = [value % TOO_MUCH, Math.floor((value % GIFT) / TOO_MUCH)];
      const where = `${name} shows ${value} in frame ${place}`;
      assert.ok(own >= least && own <= most, `${where}, with ${least} to ${most} own commands`);
      assert.ok(refused <= count(({ more }, isOver) => more === TOO_MUCH && !isOver), `${where}, after a refusal`);
      assert.ok(Math.floor(value / GIFT) >= gifts, `${where}, and has lost a gift`);
      gifts = Math.floor(value / GIFT);
    }
  }
}

/** A longer span would jump, and leave out the gateways' timers. */
async function pass(game: Pick<Game<unknown>, 'pass'>, ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 500) await game.pass(`${Math.min(left, 500)} ms`);
}

/** Returns a function that closes a player's link at the gateway, so the answers under way are lost. */
function linkBreaker({ mock }: TestContext): (player: number) => void {
  const sessions = new Set<PlayerSession>();
  const { text } = PlayerSession.prototype;
  mock.method(PlayerSession.prototype, 'text', function (this: PlayerSession, frame: string) {
    sessions.add(this);
    text.call(this, frame);
  });
  return (player) => [...sessions].findLast((each) => each.player === player)?.close('too-slow');
}

/** Events between logs would beat any ping. So from now on each log often keeps its events until its next look. */
function slowEvents({ mock }: TestContext, seed: number): { restore(): void } {
  const random = new Random(seed).split('events');
  const { next } = EventOutbox.prototype;
  return mock.method(EventOutbox.prototype, 'next', function (this: EventOutbox, committed: number) {
    return random.integer(0, 1) === 0 ? next.call(this, committed) : [];
  }).mock;
}

async function start(options: { readonly seed?: number; readonly shards?: number } = {}) {
  const game = await simulate(played, { ...far, ...options });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const each of [ann, bob]) await each.position.enter(PARIS).orThrow();
  await pass(game, 500);
  const screens = { belt: new Screen(), pack: new Screen(), copy: new Screen(), gold: new Screen() };
  ann.belt.count.watch(screens.belt.show);
  ann.pack.count.watch(screens.pack.show);
  ann.field.count.watch(screens.copy.show);
  ann.holdings.mine.watch(({ gold }) => screens.gold.show(gold));
  await pass(game, 1_000);
  const guess = (name: keyof typeof screens, sent: Sent, more: number): Sent =>
    name === 'gold'
      ? sent.optimistic(ann.holdings.mine, (mine) => ({ ...mine, gold: mine.gold + more }))
      : sent.optimistic({ belt: ann.belt, pack: ann.pack, copy: ann.field }[name].count, (count) => count + more);
  const commands = (by: typeof ann) =>
    [
      [by.belt.add, ['belt']],
      [by.pack.add, ['pack', 'copy']],
      [by.belt.find, ['pack']],
      [by.pack.earn, ['gold']],
      [by.field.loot, ['gold']],
    ] as const;
  return { game, ann, bob, to: ann.session.player, screens, guess, commands };
}

for (const shards of sampleOf([1, 3])) {
  test(`each shown value counts each guess once, through kills and broken links (shards: ${shards})`, async (context) => {
    const breakLink = linkBreaker(context);
    for (const seed of liveSeeds(shards)) {
      const { game, ann, bob, to, screens, guess, commands } = await start({ seed, shards });
      const random = new Random(seed);
      const pick = <Item>(items: readonly Item[]): Item => items[random.integer(0, items.length - 1)] ?? assert.fail();
      const zone = shards > 1 ? await game.split('eu', { at: PARIS, km: 1 }) : 'eu';
      const slow = slowEvents(context, seed);
      const open: Promise<unknown>[] = [];
      const play = async (steps: number): Promise<void> => {
        for (let step = 0; step < steps; step++) {
          if (random.integer(0, 3) === 0) open.push(pick(commands(bob))[0]({ to, more: GIFT }));
          const [command, names] = pick(commands(ann));
          const made: Made = { more: random.integer(0, 4) === 0 ? TOO_MUCH : 1 };
          const sent: Sent = command({ to, more: made.more });
          open.push(sent.then(({ kind }) => (made.outcome = kind)));
          for (const name of names) {
            const before = screens[name].value;
            screens[name].made.push(made);
            guess(name, sent, made.more);
            assert.equal(screens[name].value, before + made.more, `seed ${seed}: ${name} shows the guess at once`);
          }
          await game.pass(`${pick([1, 10, 40, 80, 160, 400])} ms`);
        }
      };
      const faults = [
        () => breakLink(to),
        () => breakLink(to),
        () => game.kill(`primary of ${zone}`),
        () => game.kill(shards > 1 ? pick(['leader of economy', 'leader of economy-2']) : 'leader of economy'),
      ];
      while (faults.length > 0) {
        await play(8);
        faults.splice(random.integer(0, faults.length - 1), 1)[0]?.();
        await play(8);
        await game.heal();
      }
      await Promise.all(open);
      slow.restore();
      await pass(game, 3_000);
      // An event reaches the mirror only by way of a third log, and so has no guess there.
      for (const name of ['belt', 'pack', 'gold'] as const) screens[name].check(`seed ${seed}: ${name}`);
      assert.deepEqual(
        [screens.belt.value, screens.pack.value, screens.copy.value, screens.gold.value],
        [
          await ann.belt.count().orThrow(),
          await ann.pack.count().orThrow(),
          await ann.field.count().orThrow(),
          (await ann.holdings.mine().orThrow()).gold,
        ],
      );
    }
  });

  test(`synced waits for a command's orders, events and mirrors (shards: ${shards})`, async (context) => {
    const { game, ann, to, screens, commands } = await start({ shards });
    if (shards > 1) await game.split('eu', { at: PARIS, km: 1 });
    slowEvents(context, shards);
    for (const [command, names] of [...commands(ann), ...commands(ann)]) {
      const before = names.map((name) => screens[name].value + 1);
      assert.equal(await command({ to, more: 1 }).synced(), true);
      assert.deepEqual(
        names.map((name) => screens[name].value),
        before,
      );
      await pass(game, 700);
    }
    assert.equal(await ann.pack.add({ to, more: TOO_MUCH }).synced(), false);
  });
}

const countOf = ({ counts: all, player }: Counting): number => all.get(player)?.count ?? 0;
interface Counting {
  readonly counts: { get(player: number): { readonly count: number } | undefined };
  readonly player: number;
}
const vault = feature('linearizable', { counts: counts().ownedBy('player'), paid: event({ to: t.player }) })
  .requests({
    pay: takes({}, ({ counts, player, send }) => {
      counts.add(player, { count: 1 });
      send('paid', { to: player }, { player });
    }),
  })
  .queries({ count: (c) => countOf(c) });
const stall = feature('regional', { counts: mirror(vault, 'counts') })
  .commands({ buy: ({ ask }) => ask(vault, 'pay', {}) })
  .queries({ count: (c) => countOf(c) });
const till = feature('regional', { counts: counts() })
  .on(vault, 'paid', ({ counts }, { to }) => void counts.add(to, { count: 1 }))
  .queries({ count: (c) => countOf(c) });
const rope = feature('regional', { counts: counts(), rung: event({ to: t.player }) });
const bell = rope
  .on(rope, 'rung', ({ counts }, { to }) => void counts.add(to, { count: 1 }))
  .commands({ ring: ({ send, player }) => send('rung', { to: player }) })
  .queries({ count: (c) => countOf(c) });
const echo = feature('regional', { counts: counts() })
  .on(bell, 'rung', ({ counts }, { to }) => void counts.add(to, { count: 1 }))
  .queries({ count: (c) => countOf(c) });
const town = world({ vault, stall, till, bell, echo }, { stock: [] });

for (const shards of sampleOf([1, 3])) {
  test(`a guess waits for its request's events, and for events within one log (shards: ${shards})`, async (context) => {
    const game = await simulate(town, { ...far, shards });
    const ann = await game.player('ann');
    await ann.position.enter(PARIS).orThrow();
    if (shards > 1) await game.split('eu', { at: PARIS, km: 1 });
    const ways = [
      [ann.stall.buy, [ann.vault.count, ann.stall.count, ann.till.count]],
      [ann.bell.ring, [ann.bell.count, ann.echo.count]],
    ] as const;
    const shown = ways.flatMap(([, queries]) =>
      queries.map((query) => {
        const values: number[] = [];
        query.watch((count) => values.push(count));
        return values;
      }),
    );
    await pass(game, 1_000);
    slowEvents(context, shards);
    for (let round = 0; round < 6; round++) {
      for (const [command, queries] of ways) {
        const sent: Sent = command();
        for (const query of queries) void sent.optimistic(query, (count) => count + 1);
        assert.equal(await sent.synced(), true);
      }
    }
    await pass(game, 1_000);
    for (const values of shown) assert.deepEqual(values, [0, 1, 2, 3, 4, 5, 6]);
  });
}

test("a player who never stops guessing still sees others' changes", async () => {
  const { game, ann, bob, to, screens, guess } = await start();
  await bob.pack.add({ to, more: 0 });
  for (let click = 0; click < 40; click++) {
    if (click === 3) void bob.pack.add({ to, more: GIFT });
    screens.pack.made.push({ more: 1, outcome: 'done' });
    void guess('pack', ann.pack.add({ to, more: 1 }), 1);
    await game.pass('50 ms');
  }
  assert.equal(screens.pack.value, GIFT + 40);
  await pass(game, 1_500);
  screens.pack.check('pack');
  assert.equal(await ann.pack.count().orThrow(), GIFT + 40);
});
