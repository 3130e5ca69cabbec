// One test player: a real client that logs in, walks near its birth place, trades, crafts, talks and joins guilds. Some
// gather herbs, and fight the beasts that they meet. They use only the stock features that the world has.
//
// `crowd.ts` has as many as were asked for, lets them join, drives their steps, and asks them at the end what they hold.
// Every outcome goes into the tally, every acknowledged move into the ledger.
// Invariant: nobody deals with a player before their holdings stand in the ledger.
import { InvalidInputError, type Outcome } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import { connect, type LogIn, type SeenThing } from '../client/index.ts';
import { type HoldingsView } from '../wire/calls/calls.ts';
import type { Job, Workshop } from '../wire/calls/regional-calls.ts';
import { OWN_VERSION } from '../wire/clients/door.ts';
import { giveGold, giveItem, makeOffer, settleOffer, type Trader } from '../presets/stock-deeds.ts';
import type { Deed } from '../world/test-players/deed.ts';
import { findKinds } from '../demo/wilds.ts';
import { type Gift, myOffers, type Offer, type OfferNumber, type TradePushes } from '../system/trade.ts';
import type { Birth } from './birth.ts';
import { Estate } from './estate.ts';
import { nearestOf, reachFor } from './hunt.ts';
import { retryUntilDecided, pause } from './insist.ts';
import { type Ledger, type Move, movesOf } from './ledger.ts';
import { Player, timed } from './player.ts';
import { Stroll } from './stroll.ts';
import type { Tally } from './tally.ts';
import { Walker } from './walker.ts';
import { chooseCraft, settleWorkshop } from './workshop.ts';

/** Offers that they have accepted and not heard of; more are left to expire. */
const ACCEPTS_MAX = 8;
const THINK_MS_MIN = 200;
const THINK_MS_MAX = 1_500;
const PAUSE_MS = [1_000, 3_000] as const;
/** Half a second does not matter to a newcomer who reads what was said before. */
const HISTORY_MS_OLD = 500;
/** How often they try to get back into the world that did not take them. */
const COME_BACK_MS = 5_000;
/** Rounds of withdrawing what is still open: each sees what an earlier one could not reach. */
const WITHDRAW_ROUNDS_MAX = 5;
/** Small amounts, so that nobody is poor for long. */
const GOLD_MAX = 10;
/** One of so many looks for things: whoever does is sent all that is in sight. */
const GATHERERS_ONE_OF = 4;
/** With more they have enough. */
const ITEMS_MAX = 30;
/** An offer that nobody takes expires after a minute: more than these would only wait. */
const OPEN_OFFERS_MAX = 8;

/** What all players of a crowd share. */
export interface Company {
  readonly ledger: Ledger;
  readonly tally: Tally;
  /** By player, the items that they could give when they last looked. */
  readonly items: Map<number, readonly number[]>;
  /** Aborted once nobody shall begin anything new. */
  readonly closing: AbortSignal;
  isLand(place: Birth['place']): boolean;
  /** Returns true if the world has this stock feature now. */
  hasStock(name: string): boolean;
  hasMaps(): boolean;
  /** A player of the crowd other than `self`, of those `near` if any of them can trade. */
  partnerOf(self: number, near: Iterable<number>, random: Random): TestPlayer | undefined;
}

export interface TestPlayerOptions {
  readonly account: LogIn;
  readonly worldName: string;
  /** Whether the account was made by an earlier run, as far as is known. */
  readonly isKnown: boolean;
  /** Which one of the crowd they are, from 1. */
  readonly number: number;
  readonly birth: Birth;
  /** The gateway of their birth's region first. */
  readonly urls: readonly string[];
  readonly random: Random;
  readonly company: Company;
}

export class TestPlayer {
  readonly #options: TestPlayerOptions;
  readonly #me: Player;
  readonly #walker: Walker;
  readonly #stroll: Stroll;
  readonly #estate: Estate;
  readonly #openOffers = new Set<number>();
  readonly #accepting = new Set<Promise<void>>();
  /** Jobs of earlier runs whose product was there before the ledger was opened. */
  readonly #madeBefore = new Set<number>();
  /** 0 until they joined. */
  player = 0;
  #holdings: HoldingsView | undefined;
  /** What they believe to hold is no longer sure. */
  #isStale = true;
  #stands = false;
  /** Whether they last entered a world with maps. */
  #isOnMaps = false;
  #outAtMs: number | undefined;

  constructor(options: TestPlayerOptions) {
    this.#options = options;
    const { urls, random, birth, number, company } = options;
    const { ledger, tally } = company;
    const notes = [timed((call, kind, durationMs) => tally.record(call, kind, durationMs))];
    this.#me = new Player({ client: connect({ urls, version: OWN_VERSION }), random, notes });
    const {
      place: start,
      city: { town: market },
    } = birth;
    this.#walker = new Walker({
      random: random.split('walk'),
      start,
      market,
      mayStand: (place) => company.isLand(place),
    });
    this.#stroll = new Stroll(this.#me.client, random.split('stroll'));
    this.#estate = new Estate({ number, player: this.#me, ledger, hasStock: (name) => this.#has(name) });
    this.#listen();
  }

  /** Where they come in, while it is there. */
  get gateway(): string {
    return this.#options.urls[0] ?? '';
  }

  /** Whether they stand in the world at this moment. */
  get stands(): boolean {
    return this.#stands && this.#me.client.state === 'ready';
  }

  /** Logs in, claims their name, opens their holdings, enters; false when the world did not let them. */
  async join(giveUp: AbortSignal): Promise<boolean> {
    const { account, worldName, isKnown, company } = this.#options;
    const me = this.#me;
    if (!(await me.logIn(account, giveUp, isKnown))) return false;
    this.player = me.number;
    await retryUntilDecided(() => me.call('names.claim', { name: worldName }), giveUp);
    await retryUntilDecided(() => me.call('holdings.open', null), giveUp);
    // Before their holdings are read: what was made until then is among them, or somebody else's.
    const shop = this.#has('crafting') ? await retryUntilDecided(() => this.#look(), giveUp) : undefined;
    if (shop?.kind === 'done')
      for (const { job, state } of shop.value.jobs) if (state === 'made') this.#madeBefore.add(job);
    await this.#estate.begin(giveUp);
    const holdings = await this.count(giveUp);
    if (holdings === undefined) return false;
    this.#holds(holdings);
    company.ledger.open(this.player, holdings);
    const entered = await retryUntilDecided(() => this.#enter(), giveUp);
    return entered?.kind === 'done';
  }

  /** Trades, crafts, talks, makes friends and joins guilds until the crowd closes; resolves when all they began has its outcome. */
  async trade(): Promise<void> {
    await this.#me.play((random) => this.#act(random), PAUSE_MS, this.#options.company.closing);
    await Promise.all(this.#accepting);
  }

  /** Walks on for so long. */
  step(milliseconds: number): void {
    if (!this.#stands) return;
    if (this.#isOnMaps) this.#stroll.step(milliseconds);
    else this.#me.client.moveTo(this.#walker.step(milliseconds));
  }

  /** Withdraws what they still offer and lets their workshop come to rest: all they have is their own again. */
  async settle(giveUp: AbortSignal): Promise<void> {
    if (this.#has('crafting')) await settleWorkshop(() => this.#look(), giveUp);
    await this.#estate.settle(giveUp);
    for (let round = 0; round < WITHDRAW_ROUNDS_MAX; round++) {
      const offers = await retryUntilDecided(() => this.#me.call('trade.offers', null), giveUp);
      const mine = offers?.kind === 'done' ? offers.value.filter(({ from }) => from === this.player) : [];
      if (mine.length === 0) return;
      for (const { offer } of mine) await this.#me.call('trade.withdraw', { offer });
    }
  }

  /** What they hold by a linearizable read; `undefined` when it could not be read in time. */
  async count(giveUp: AbortSignal): Promise<HoldingsView | undefined> {
    const outcome = await retryUntilDecided(() => this.#me.call('holdings.mine', null), giveUp);
    if (outcome?.kind !== 'done') return undefined;
    this.#enterFinds(outcome.value);
    return outcome.value;
  }

  leave(): void {
    this.#me.client.close();
  }

  async #act(random: Random): Promise<void> {
    const me = this.#me;
    this.#comeBack();
    if (this.#isStale) {
      const outcome = await me.call('holdings.mine', null);
      if (outcome.kind === 'done') this.#holds(outcome.value);
      this.#isStale = outcome.kind !== 'done';
    }
    const mine = this.#holdings;
    if (mine === undefined) return;
    const partner = this.#options.company.partnerOf(this.player, me.client.others.keys(), random);
    if (partner !== undefined && !this.#isStale) await this.#tradeWith(partner.player, mine.gold, random);
    if (random.chance(1, 2) && this.#has('crafting')) await this.#craft(mine, random);
    if (random.chance(1, 8) && this.#has('chat')) await this.#talk(random);
    if (await this.#estate.live(mine, this.#walker.place, random)) this.#isStale = true;
    const isGatherer = this.#options.number % GATHERERS_ONE_OF === 0 && this.#has('wilds') && !this.#isOnMaps;
    if (isGatherer && mine.items.length < ITEMS_MAX) await this.#gather();
    if (partner === undefined || !random.chance(1, 16)) return;
    if (this.#has('roster')) await me.call('roster.here', { isHere: true });
    if (this.#has('friends')) await me.call('friends.add', { player: partner.player });
    if (this.#has('guilds')) await liveInGuilds(me, this.#options.worldName, partner.player, random);
  }

  #has(stockFeature: string): boolean {
    return this.#options.company.hasStock(stockFeature);
  }

  /** Takes what lies near them, and stands up to the beasts that come. */
  async #gather(): Promise<void> {
    const hunter = { player: this.#me, walker: this.#walker };
    const thing = this.#stands ? nearestOf(hunter, isWorthIt) : undefined;
    if (thing !== undefined && (await reachFor(hunter, thing))?.kind === 'done') this.#isStale = true;
  }

  /** Nobody had them before: what was picked up came out of the ground. */
  #enterFinds({ items }: HoldingsView): void {
    const { ledger } = this.#options.company;
    if (!ledger.knows(this.player)) return;
    for (const { id, kind } of items) if (FOUND.has(kind)) ledger.made(id, this.player);
  }

  #holds(holdings: HoldingsView): void {
    this.#enterFinds(holdings);
    this.#holdings = holdings;
    this.#options.company.items.set(
      this.player,
      holdings.items.filter(({ locked }) => !locked).map(({ id }) => id),
    );
  }

  async #tradeWith(to: number, ownGold: number, random: Random): Promise<void> {
    const known = { items: this.#options.company.items, offers: [...this.#openOffers] };
    const deed = drawTrade({ random, player: this.player, to, known }, ownGold);
    this.#isStale = true;
    if (deed === undefined) return;
    const outcome = await this.#me.ask(deed);
    if (deed.call === 'trade.give') {
      const { gold, items } = deed.args as Gift;
      this.#enterMoves([{ from: this.player, to, stake: { gold, items } }], outcome);
    }
    if (deed.call === 'trade.offer' && outcome.kind === 'done')
      this.#openOffers.add((outcome.value as OfferNumber).offer);
    const isDecided = outcome.kind === 'done' || outcome.kind === 'rejected';
    if (deed.call === 'trade.withdraw' && isDecided) this.#openOffers.delete((deed.args as OfferNumber).offer);
  }

  async #craft(mine: HoldingsView, random: Random): Promise<void> {
    const shop = await this.#look();
    if (shop.kind !== 'done') return;
    const deed = chooseCraft(shop.value, mine, { nowMs: Date.now(), random });
    await this.#me.ask(deed, { region: this.#options.birth.region });
    if (deed.call !== 'crafting.gather') this.#isStale = true;
  }

  /** Their workshop is in the region of their birth, wherever they walk. */
  async #look(): Promise<Outcome<Workshop>> {
    const outcome = await this.#me.call('crafting.mine', null, { region: this.#options.birth.region });
    if (outcome.kind === 'done') this.#enterJobs(outcome.value.jobs);
    return outcome;
  }

  /** Enters what became of rare items. */
  #enterJobs(jobs: readonly Job[]): void {
    const { ledger } = this.#options.company;
    if (!ledger.knows(this.player)) return;
    for (const { job, item, state, made } of jobs) {
      const isConsumed = state === 'working' || state === 'delivering' || state === 'made';
      if (item > 0 && isConsumed) ledger.consumed(item);
      if (made > 0 && !this.#madeBefore.has(job)) ledger.made(made, this.player);
    }
  }

  async #talk(random: Random): Promise<void> {
    const channel = random.chance(1, 3) ? 'world' : 'region';
    if (random.chance(1, 4)) await this.#me.call('chat.history', { channel }, { bound: { msOld: HISTORY_MS_OLD } });
    else await this.#me.call('chat.say', { channel, text: sentence(random) });
  }

  #enterMoves(moves: readonly Move[], outcome: Outcome<unknown>): void {
    const { ledger } = this.#options.company;
    // Shards have no common order. An answer without one is later than all from before the first added shard.
    if (outcome.kind === 'done') ledger.done(moves, outcome.order ?? Infinity);
    else if (outcome.kind === 'uncertain') ledger.uncertain(moves);
  }

  #listen(): void {
    const { client } = this.#me;
    const { ledger } = this.#options.company;
    client.on('trade.offered', (value) => this.#offered(value));
    client.on('trade.received', (value) => {
      this.#isStale = true;
      const { from, ...stake } = value as TradePushes['received'];
      if (!ledger.knows(from)) ledger.received(this.player, stake);
    });
    client.on('auctions.ended', (value) => {
      if (!this.#has('auctions')) return;
      this.#isStale = true;
      this.#estate.ended(value as Parameters<Estate['ended']>[0]);
    });
    client.on('trade.settled', (value) => {
      this.#isStale = true;
      this.#openOffers.delete((value as OfferNumber).offer);
    });
    client.onMotion((motion) => {
      if (motion.kind === 'correction' && !this.#isOnMaps) this.#walker.putBack(motion.correction);
      if (motion.kind === 'entered') this.#stands = true;
      if (motion.kind !== 'out') return;
      this.#stands = false;
      this.#outAtMs = performance.now();
    });
  }

  #enter(): Promise<Outcome<unknown>> {
    this.#isOnMaps = this.#options.company.hasMaps();
    if (this.#isOnMaps) return this.#me.noted({ call: 'position.appear', args: null }, () => this.#me.client.enter());
    const { place } = this.#walker;
    return this.#me.noted({ call: 'position.enter', args: place }, () => this.#me.client.enter(place));
  }

  #comeBack(): void {
    const isDue = this.#outAtMs !== undefined && performance.now() - this.#outAtMs >= COME_BACK_MS;
    // A publish may have brought the first maps, or removed them.
    if (!isDue && this.#isOnMaps === this.#options.company.hasMaps()) return;
    this.#outAtMs = undefined;
    void this.#enter().then(({ kind }) => {
      if (kind !== 'done') this.#outAtMs = performance.now();
    });
  }

  #offered(value: unknown): void {
    const { company, random } = this.#options;
    const offer = parseOffer(value);
    const choices = random.split(`offer ${offer?.offer}`);
    if (offer === undefined || company.closing.aborted || !company.ledger.knows(offer.from)) return;
    if (this.#accepting.size >= ACCEPTS_MAX || choices.chance(1, 4)) return;
    if (offer.want.gold > (this.#holdings?.gold ?? 0)) return;
    const accepting = this.#accept(offer, choices.integer(THINK_MS_MIN, THINK_MS_MAX)).finally(() =>
      this.#accepting.delete(accepting),
    );
    this.#accepting.add(accepting);
  }

  async #accept(offer: Offer, thinkMs: number): Promise<void> {
    if (!(await pause(thinkMs, this.#options.company.closing))) return;
    this.#isStale = true;
    this.#enterMoves(movesOf(offer), await this.#me.call('trade.accept', { offer: offer.offer }));
  }
}

const FOUND: ReadonlySet<string> = new Set(findKinds);

/** Deer are faster than players. */
function isWorthIt({ of, row: { kind } }: SeenThing): boolean {
  return of === 'wilds.finds' || kind === 'wolf' || kind === 'bear';
}

/** Draws a trade that the player can afford. Returns `undefined` if it would give an item, and they have none. */
export function drawTrade(trader: Trader, ownGold: number): Deed | undefined {
  const {
    random,
    known: { offers },
  } = trader;
  const withdraws = offers.length >= OPEN_OFFERS_MAX || (offers.length > 0 && random.chance(1, 10));
  if (withdraws) return settleOffer(trader, 'withdraw');
  if (ownGold === 0) return giveItem(trader);
  const goldMax = Math.min(ownGold, GOLD_MAX);
  if (random.chance(1, 3)) return makeOffer(trader, goldMax);
  return random.chance(1, 4) ? giveItem(trader) : giveGold(trader, goldMax);
}

function parseOffer(value: unknown): Offer | undefined {
  try {
    return myOffers.value.parse([value], 'offer')[0];
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

const GOODS = ['rope', 'a lantern', 'a compass', 'bricks', 'timber', 'a beacon'] as const;
const PLACES = ['the harbour', 'the old bridge', 'the market', 'the north gate', 'the river'] as const;

/** What test players say to each other. The same random stream gives the same words. */
function sentence(random: Random): string {
  const goods = random.pick(GOODS) ?? '';
  const place = random.pick(PLACES) ?? '';
  const sentences = [
    `Who has ${goods} to spare?`,
    `Selling ${goods}, come to ${place}`,
    `Anyone at ${place}?`,
    `Meet me at ${place}`,
    `I'll trade ${goods} for gold`,
    `Our guild takes new members`,
    `Good morning from ${place}`,
    `Has anyone seen ${goods}?`,
  ];
  return random.pick(sentences) ?? '';
}

/**
 * What a test player does about guilds: they accept invitations, found a guild of their own, and invite the players they
 * meet. Now and then somebody leaves, or is kicked by an officer.
 */
async function liveInGuilds(me: Player, name: string, partner: number, random: Random): Promise<unknown> {
  const found = await me.call('guilds.of', { player: me.number });
  if (found.kind !== 'done') return;
  if (found.value === null) {
    const invited = await me.call('guilds.invitations', null);
    const [first] = invited.kind === 'done' ? invited.value : [];
    if (first !== undefined) return me.call('guilds.accept', { guild: first.guild });
    return random.chance(1, 4) && me.call('guilds.found', { name });
  }
  if (found.value.member.rank === 'member') return random.chance(1, 4) && me.call('guilds.leave', null);
  return me.call(random.chance(1, 8) ? 'guilds.kick' : 'guilds.invite', { player: partner });
}
