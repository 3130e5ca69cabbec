// What the compiler knows of a world's calls, and what it refuses: a wrong line here fails the type check.
import type { Outcome } from '../../src/base/errors.ts';
import type { Entrance } from '../../src/client/entrance.ts';
import type { Player } from '../../src/client/player.ts';
import type { IssuerLogIn, StoreLogIn } from '../../src/wire/accounts/log-ins.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import type { OfferedWorld } from './offered-world.ts';
import type { Player as SimulatedPlayer } from '../../src/sim/simulate/index.ts';
import type world from '../support/auction-world.ts';
import type chosen from '../support/own-chat-world.ts';
import type ownGame from '../support/studio/own-game.ts';
import type bare from '../../examples/waves.ts';

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;
/** Compiles only for `true`. */
function holds<Claim extends true>(): Claim | undefined {
  return undefined;
}

export async function callsOfTheWorld(me: Player<OfferedWorld>): Promise<void> {
  const bid = await me.auction.bid({ lot: 1, gold: 5 });
  // @ts-expect-error: nobody has a value before looking whether there is one.
  void bid.value;
  if (bid.kind === 'rejected') {
    holds<Same<typeof bid.reason, 'no-such-lot' | 'too-low' | 'not-enough-gold'>>();
    // @ts-expect-error: a reason that the call does not have.
    void (bid.reason === 'to-low');
  }
  if (bid.kind === 'done') holds<Same<typeof bid.value.bidder, number | null>>();

  const found = await me.auction.find({ lot: 1 }).orThrow();
  // JSON has no `undefined`.
  holds<Same<typeof found, { readonly lot: number; readonly title: string; readonly bidder: number | null } | null>>();
  const closed = await me.auction.close();
  holds<Same<typeof closed, Outcome<null, never>>>();
  await me.auction.open({ title: 'a rope' });
  await me.auction.page();
  await me.auction.page({ after: 50 });
  me.auction.outbid.on(({ gold }) => holds<Same<typeof gold, number>>());

  // @ts-expect-error: an argument is missing.
  await me.auction.bid({ lot: 1 });
  // @ts-expect-error: no such call.
  await me.auction.bidd({ lot: 1, gold: 5 });
  // @ts-expect-error: one log for the world has one way to be safe.
  await me.auction.bid({ lot: 1, gold: 5 }, { ack: 'one' });
  await me.wall.write({ text: 'hello' }, { ack: 'one', region: 'eu' });
  await me.wall.read(null, { bound: { msOld: 500 } });
  // @ts-expect-error: `ack` is for commands.
  await me.wall.read(null, { ack: 'one' });
  await me.moods.set({ mood: 'merry' }, { ack: 'one' });
}

/** As a hook of React has it: the latest of the two ways to call is the one without arguments. */
declare function latestOf<Value>(query: { watch(listener: (value: Value) => void): () => void }): Value | undefined;

export function watchedQueries(me: Player<OfferedWorld>): void {
  const stop = me.auction.lots.watch((lots) => holds<Same<(typeof lots)[number]['lot'], number>>());
  stop();
  me.auction.find.watch({ lot: 1 }, (lot) =>
    holds<Same<typeof lot, { readonly lot: number; readonly title: string; readonly bidder: number | null } | null>>(),
  );
  me.auction.page.watch(
    (lots) => void lots.length,
    ({ reason }) => void reason,
  );
  me.auction.page.watch({ after: 50 }, (lots) => void lots.length);
  const [lots, page] = [latestOf(me.auction.lots), latestOf(me.auction.page)];
  holds<Same<typeof lots, typeof page>>();
  void lots?.[0]?.title;
  // @ts-expect-error: an argument is missing.
  me.auction.find.watch((lot) => void lot);
  // @ts-expect-error: a command changes something each time.
  void me.auction.bid.watch;
  // @ts-expect-error: a feature without tables has no live queries.
  void me.trade.offers.watch;
  const sent = me.holdings.open();
  void sent.optimistic(me.holdings.mine, (mine) => ({ ...mine, gold: mine.gold - 5 })).orThrow();
  // @ts-expect-error: a guess returns a result of its query.
  void sent.optimistic(me.holdings.mine, (mine) => mine.gold - 5);
  // @ts-expect-error: the query needs its arguments.
  void sent.optimistic(me.auction.find, (lot) => lot);
  // @ts-expect-error: nobody can watch this query.
  void sent.optimistic(me.trade.offers, (offers) => offers);
}

export async function stockCalls(
  me: Player<OfferedWorld>,
  other: Player<readonly Feature[]>,
  none: Player<unknown>,
): Promise<void> {
  const given = await me.trade.give({ to: 12, gold: 5, items: [] });
  if (given.kind === 'done') holds<Same<typeof given.value.gold, number>>();
  if (given.kind === 'rejected' && given.reason === 'not-enough-gold') return;
  for (const each of [me, other, none]) {
    await each.holdings.mine();
    await each.land.claim({ at: { lat: 488_566_000, lon: 23_522_000 } });
    await each.chat.say({ channel: 'world', text: 'hello' }, { ack: 'all' });
    each.trade.received.on(({ from, gold }) => holds<Same<typeof from | typeof gold, number>>());
    each.rewards.paid.on(({ reward }) => holds<Same<typeof reward, string>>());
    await each.position.enter({ lat: 488_566_000, lon: 23_522_000 });
    holds<Same<typeof each.session.player, number>>();
  }
  // @ts-expect-error: a way to log in is entered by, and not called.
  void me.account.register;
  await me.account.link({ steam: 'a ticket' });
}

/** A world of the authoring API, as a studio's page imports it. */
export async function authoredWorld(me: Player<typeof world>): Promise<void> {
  const bid = await me.auction.bid({ lot: 1, gold: 5 });
  if (bid.kind === 'rejected')
    holds<Same<typeof bid.reason, 'no-such-lot' | 'your-own' | 'too-low' | 'not-open' | 'not-enough-gold'>>();
  if (bid.kind === 'done') holds<Same<typeof bid.value.bidder, number | null>>();
  const lots = await me.auction.lots().orThrow();
  holds<Same<(typeof lots)[number]['title'], string>>();
  const { count } = await me.waves.wave().orThrow();
  holds<Same<typeof count, number>>();
  me.auction.outbid.on(({ lot, gold }) => holds<Same<typeof lot | typeof gold, number>>());
  await me.trade.give({ to: 12, gold: 5, items: [] });
  // @ts-expect-error: tables and capabilities are the server's own.
  void me.auction.holdings;
  // @ts-expect-error: a title is a text.
  await me.auction.open({ title: 5 });
}

type System =
  | 'cases'
  | 'erasures'
  | 'gifts'
  | 'holdings'
  | 'moderation'
  | 'names'
  | 'shards'
  | 'spawns'
  | 'trade'
  | 'undo';

export async function worldsWithOptions(
  me: Player<typeof chosen>,
  tester: SimulatedPlayer<typeof chosen>,
): Promise<void> {
  holds<Same<keyof Player<typeof bare>, System | 'waves' | 'session' | 'position' | 'account'>>();
  holds<Same<keyof Player<{ readonly default: typeof chosen }>, keyof typeof me>>();
  holds<Same<keyof typeof tester, System | 'chat' | 'mail' | 'session' | 'position' | 'account'>>();
  holds<Same<keyof typeof me, keyof typeof tester>>();
  for (const each of [me, tester]) {
    const { line } = await each.chat.say({ words: 'hello' }).orThrow();
    holds<Same<typeof line, number>>();
    each.chat.said.on(({ words }) => holds<Same<typeof words, string>>());
    await each.mail.mine();
    // @ts-expect-error: these are the arguments of the stock chat.
    await each.chat.say({ channel: 'world', text: 'hello' });
  }
}

/** A whole world file, as `import type * as file` gives it. */
interface File {
  readonly default: typeof world;
  readonly logIns: { readonly google: IssuerLogIn; readonly steam: StoreLogIn };
}
export async function wholeFile(game: Entrance<File>): Promise<void> {
  const me = await game.enter({ google: 'a token' });
  await me.account.link({ steam: 'a ticket' });
  await me.auction.bid({ lot: 1, gold: 5 });
  // @ts-expect-error: a title is a text.
  await me.auction.open({ title: 5 });
  // @ts-expect-error: the file has no such service.
  await game.enter({ apple: 'a token' });
  // @ts-expect-error: nor here.
  await me.account.link({ apple: 'a token' });
}

/** A world with a catalogue gives its own property types to real and simulated players, and to later characters. */
export async function itemProperties(me: Player<typeof ownGame>, tester: SimulatedPlayer<typeof ownGame>) {
  const hero = await me.account.characters.play({ player: 2 }).orThrow();
  for (const each of [me, hero, tester]) {
    const { items, stacks } = await each.holdings.mine().orThrow();
    holds<Same<(typeof stacks)[number]['locked'], number>>();
    for (const { props } of items) {
      holds<Same<keyof typeof props, 'bonus' | 'element' | 'engraving'>>();
      holds<Same<typeof props.bonus, number>>();
      holds<Same<typeof props.element, 'none' | 'fire'>>();
      // @ts-expect-error: the catalogue has no such property.
      void props.weight;
    }
  }
}
