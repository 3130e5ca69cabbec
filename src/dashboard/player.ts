// The player of this page: logged in, walking and trading through `bluemarble/client` as any game would.
//
// `main.tsx` has one; the panels show what it knows, the magnifier is its eyes. A second window is a second player. The
// session is kept for this tab, so that loading the page anew loses nobody.
import { type Client, connect, type LogIn, type Outcome, type StoredSession } from '../client/index.ts';
import { distanceMm } from '../base/earth.ts';
import type { Point } from '../base/tile-grid.ts';
import type { Place } from '../wire/calls/calls.ts';
import { OWN_VERSION } from '../wire/clients/door.ts';
import type { SeenThing } from '../wire/space/things.ts';
import type { CallFacts } from '../wire/page/watch.ts';
import { callsToName } from './named-calls.ts';
import { directionOf, isWay, STEP_MS, stepBy, stepTowards } from './gait.ts';
import type { LatLon } from './globe/camera.ts';
import type { OwnPlayer } from './maps/map-stage.ts';
import type { Eyes } from './stage.ts';

const LOTS_MAX = 2;

/** An offer, a guild's invitation or a lot waits for the player's answer. */
interface Chance {
  /** The player who wants it of them; 0 for nobody. */
  readonly by: number;
  readonly text: string;
  readonly act: string;
  readonly call: string;
  readonly args: unknown;
}

const STORED = 'player';
const HEARD_MAX = 4;
const REACHABLE_METRES = 100;
/** As near as rules ask for. */
const ARM_METRES = 2;
/** A beast can be struck so often. */
const ACT_MS = 400;
const CHANGES_MS = 300;
/** Pushes after which they look at what they have. */
const HINTS: readonly string[] = [
  'trade.received',
  'trade.settled',
  'trade.offered',
  'guilds.invited',
  'auctions.outbid',
  'auctions.ended',
  'spoils.got',
];
const AGAIN: readonly string[] = ['too-far', 'too-soon'];
/** And without any. */
const LOOK_MS = 5_000;

export interface Holdings {
  readonly gold: number;
  readonly items: readonly { readonly id: number; readonly kind: string; readonly locked: boolean }[];
}

export interface Neighbour {
  readonly player: number;
  readonly metres: number;
}

/** Something that this player can do something with. */
export interface NearThing {
  readonly thing: number;
  readonly name: string;
  readonly metres: number;
  readonly act: string;
  readonly call: string;
  readonly args: object;
}

export interface Heard {
  readonly player: number;
  readonly text: string;
}

interface Stored {
  readonly name: string;
  readonly session: StoredSession;
  readonly place: Place;
}

export interface PlayerOptions {
  /** Gateways, the nearest to a place first. */
  gatewaysNear(place: Place): readonly string[];
  calls(): readonly CallFacts[];
  /** Tells whether the world has a stock feature. A studio's feature of the same name has other calls. */
  hasStock(feature: string): boolean;
  hasMaps(): boolean;
  /** Something that is shown has changed. */
  changed(): void;
}

export class Player implements Eyes {
  readonly #options: PlayerOptions;
  #client: Client | undefined;
  #name = '';
  #place: Place = { lat: 0, lon: 0 };
  #region = '';
  #holdings: Holdings | undefined;
  #heard: readonly Heard[] = [];
  #notice = '';
  #chances: readonly Chance[] = [];
  #lookedAtMs = 0;
  readonly #keys = new Set<string>();
  /** Where they walk by themselves, until a key is pressed or they are there. */
  #goal: LatLon | undefined;
  /** The same on a map. */
  #mapGoal: Point | undefined;
  /** The thing that they go after, until it is picked up or felled; 0 for none. */
  #sought = 0;
  #actsAtMs = 0;
  #timer: ReturnType<typeof setInterval> | undefined;
  #changes: ReturnType<typeof setTimeout> | undefined;

  constructor(options: PlayerOptions) {
    this.#options = options;
  }

  /** Logged in, and in the world or on the way back to it. */
  get isIn(): boolean {
    return this.#client !== undefined && this.#timer !== undefined;
  }

  get player(): number {
    return this.#client?.player ?? 0;
  }

  get name(): string {
    return this.#name;
  }

  /** Where they stand; empty while no region has them. */
  get region(): string {
    return this.#region;
  }

  get place(): Place {
    return this.#place;
  }

  get mapName(): string | undefined {
    return this.#client?.map?.name;
  }

  /** It's `undefined` unless they stand on tiles. A level needs the game's own physics. */
  get onMap(): OwnPlayer | undefined {
    const { map, point } = this.#client ?? {};
    if (map === undefined || point === undefined || 'z' in point) return undefined;
    return { player: this.player, map: map.id, point, walkTo: (goal) => (this.#mapGoal = goal) };
  }

  get state(): string {
    return this.#client?.state ?? 'logged-out';
  }

  get holdings(): Holdings | undefined {
    return this.#holdings;
  }

  /** What was said near them, latest last. */
  get heard(): readonly Heard[] {
    return this.#heard;
  }

  /** What waits for their answer. */
  get chances(): readonly Chance[] {
    return this.#chances;
  }

  /** What came of their last action, one sentence. */
  get notice(): string {
    return this.#notice;
  }

  /** Who is in sight, and how many metres away, the nearest first. */
  get near(): readonly Neighbour[] {
    const others = [...(this.#client?.others ?? [])];
    const near = others.map(([player, place]) => ({
      player,
      metres: Math.round(distanceMm(this.#place, place) / 1_000),
    }));
    return near.sort((a, b) => a.metres - b.metres);
  }

  get things(): ReadonlyMap<number, SeenThing> {
    return this.#client?.things ?? new Map();
  }

  get sought(): number {
    return this.#sought;
  }

  /** What can be picked up or struck, the nearest first. */
  get reachable(): readonly NearThing[] {
    return this.#usable().filter(({ metres }) => metres <= REACHABLE_METRES);
  }

  #usable(): readonly NearThing[] {
    if (!this.#options.hasStock('wilds')) return [];
    const near = [...this.things.values()].flatMap(({ thing, of, key, row, place }): readonly NearThing[] => {
      const [call, act] =
        of === 'wilds.finds'
          ? (['wilds.pick', 'Pick up'] as const)
          : of === 'wilds.beasts'
            ? (['wilds.strike', 'Strike'] as const)
            : [];
      const metres = Math.round(distanceMm(this.#place, place) / 1_000);
      if (call === undefined || row['kind'] === 'guard') return [];
      return [
        {
          thing,
          name: String(row['kind']),
          metres,
          act,
          call,
          args: call === 'wilds.pick' ? { find: key } : { beast: key },
        },
      ];
    });
    return near.sort((a, b) => a.metres - b.metres);
  }

  people(): ReadonlyMap<number, LatLon> {
    const people = new Map<number, LatLon>(this.#client?.others ?? []);
    return people.set(this.player, this.#place);
  }

  /** Registers, or logs in whoever has that name; then appears at the place. */
  async enter(who: LogIn, place: Place): Promise<void> {
    this.#open(place, undefined);
    const client = this.#client;
    if (client === undefined) return;
    const options = { inLine: (place: number) => this.#waits(place) };
    const registered = await client.register(who, options);
    const isKnown = registered.kind === 'rejected' && registered.reason === 'name-taken';
    const outcome = isKnown ? await client.logIn(who, options) : registered;
    if (outcome.kind !== 'done') return this.#refused(outcome);
    this.#name = who.name;
    await client.call('names.claim', { name: who.name });
    await client.call('holdings.open', null);
    await this.#appear(place);
  }

  /** As who was here before the page was loaded anew, if anybody was. */
  async comeBack(): Promise<void> {
    const text = sessionStorage.getItem(STORED);
    if (text === null) return;
    const { name, session, place } = JSON.parse(text) as Stored;
    this.#name = name;
    this.#open(place, session);
    await this.#appear(place);
  }

  leave(): void {
    this.#client?.close();
    this.#client = undefined;
    this.#region = '';
    this.#holdings = undefined;
    this.#heard = [];
    this.#notice = '';
    clearInterval(this.#timer);
    this.#timer = undefined;
    sessionStorage.removeItem(STORED);
    this.#options.changed();
  }

  /** An arrow key went down or up; false for any other. */
  key(key: string, isDown: boolean): boolean {
    if (!this.isIn || !isWay(key)) return false;
    [this.#goal, this.#mapGoal, this.#sought] = [undefined, undefined, 0];
    if (isDown) this.#keys.add(key);
    else this.#keys.delete(key);
    return true;
  }

  walkTo(place: LatLon): void {
    [this.#goal, this.#sought] = [place, 0];
  }

  /** Walks there, also after what walks away. Again for the same one: leaves it be. */
  seek(thing: number): boolean {
    if (!this.#usable().some((each) => each.thing === thing)) return false;
    [this.#goal, this.#sought] = [undefined, this.#sought === thing ? 0 : thing];
    this.#options.changed();
    return true;
  }

  /** Nobody holds a key any more. */
  rest(): void {
    this.#keys.clear();
  }

  async give(to: number, gold: number): Promise<void> {
    await this.ask('trade.give', { to, gold, items: [] });
  }

  async say(text: string): Promise<void> {
    await this.ask('chat.say', { channel: 'region', text });
  }

  async ask(call: string, args: unknown): Promise<Outcome<unknown>> {
    const outcome = await this.#client?.ask(call, args);
    if (outcome === undefined) return { kind: 'rejected', reason: 'not-logged-in' };
    this.#notice = `${call}: ${wordsOf(outcome)}`;
    void this.#count();
    return outcome;
  }

  /** The world has other calls: the same session goes on with them. */
  async learnCalls(): Promise<void> {
    if (!this.isIn) return;
    this.store();
    await this.comeBack();
  }

  #open(place: Place, session: StoredSession | undefined): void {
    this.#client?.close();
    const calls = callsToName(this.#options.calls());
    const urls = this.#options.gatewaysNear(place);
    const client = connect({ urls, calls, version: OWN_VERSION, ...(session && { session }) });
    this.#client = client;
    client.onState(() => this.#options.changed());
    client.onThing(() => this.#changesSoon());
    if (this.#options.hasStock('chat')) client.on('chat', (value) => this.#hear(value));
    if (this.#options.hasStock('wilds')) client.on('wilds.bitten', (value) => this.#bitten(value));
    for (const push of HINTS) client.on(push, () => void this.#count());
    client.onMotion((motion) => {
      if (motion.kind === 'correction') this.#place = { lat: motion.correction.lat, lon: motion.correction.lon };
      if (motion.kind === 'map') this.#mapGoal = undefined;
      if (motion.kind === 'entered') this.#region = motion.entered.region;
      if (motion.kind === 'out') this.#region = '';
      if (motion.kind === 'entered' || motion.kind === 'out') this.#options.changed();
    });
  }

  /** What is near changes many times a second. */
  #changesSoon(): void {
    if (this.#changes !== undefined) return;
    this.#changes = setTimeout(() => {
      this.#changes = undefined;
      this.#options.changed();
    }, CHANGES_MS);
  }

  #waits(place: number): void {
    this.#notice = `Many players are logging in. You are number ${place} in line.`;
    this.#options.changed();
  }

  async #appear(place: Place): Promise<void> {
    const client = this.#client;
    if (client === undefined) return;
    const entered = await client.enter(this.#options.hasMaps() ? undefined : place);
    if (entered.kind !== 'done') return this.#refused(entered);
    this.#place = place;
    this.#region = entered.value.region;
    this.#notice = '';
    clearInterval(this.#timer);
    this.#timer = setInterval(() => this.#step(), STEP_MS);
    await this.#count();
    this.store();
  }

  #step(): void {
    if (Date.now() - this.#lookedAtMs > LOOK_MS) {
      if (this.#region === '') void this.#client?.enter(this.#options.hasMaps() ? undefined : this.#place);
      void this.#count();
    }
    if (this.#options.hasMaps()) return this.#stepOnMap();
    if (this.#sought > 0) this.#goAfter(this.#sought);
    const next = this.#goal === undefined ? stepBy(this.#keys, this.#place) : stepTowards(this.#goal, this.#place);
    if (next === undefined) return void (this.#goal = undefined);
    this.#place = next;
    this.#client?.moveTo(this.#place);
    this.#changesSoon();
  }

  #stepOnMap(): void {
    const client = this.#client;
    if (client?.map === undefined || this.onMap === undefined) return;
    if (this.#keys.size > 0) client.walk(directionOf(this.#keys), STEP_MS);
    else if (this.#mapGoal && client.walkTo(this.#mapGoal, STEP_MS) !== 'walking') this.#mapGoal = undefined;
    if (client.point !== undefined) this.#place = client.map.placeOf(client.point);
  }

  #goAfter(thing: number): void {
    const sought = this.#usable().find((each) => each.thing === thing);
    this.#goal = sought === undefined || sought.metres < ARM_METRES ? undefined : this.things.get(thing)?.place;
    if (sought === undefined) this.#sought = 0;
    else if (sought.metres <= ARM_METRES && Date.now() >= this.#actsAtMs) void this.#act(sought);
  }

  async #act({ thing, name, call, args }: NearThing): Promise<void> {
    this.#actsAtMs = Infinity;
    const outcome = await this.#client?.ask(call, args);
    this.#actsAtMs = Date.now() + ACT_MS;
    const { health = 0 } = outcome?.kind === 'done' ? (outcome.value as { readonly health?: number }) : {};
    // It has walked on, or was struck a moment ago.
    if (outcome === undefined || (outcome.kind === 'rejected' && AGAIN.includes(outcome.reason))) return;
    const isOver = outcome.kind !== 'done' || health === 0;
    if (isOver && this.#sought === thing) this.#sought = 0;
    this.#notice =
      outcome.kind !== 'done'
        ? `${name}: ${wordsOf(outcome)}`
        : health > 0
          ? `The ${name} has ${health} health left.`
          : `The ${name} is yours.`;
    this.#options.changed();
  }

  async #count(): Promise<void> {
    const client = this.#client;
    if (client === undefined) return;
    this.#lookedAtMs = Date.now();
    const [held, chances] = await Promise.all([client.call('holdings.mine', null), chancesOf(client, this.#options)]);
    if (held.kind === 'done') this.#holdings = held.value;
    this.#chances = chances;
    this.store();
    this.#options.changed();
  }

  #hear(value: unknown): void {
    const { player, text } = value as Heard;
    this.#heard = [...this.#heard, { player, text }].slice(-HEARD_MAX);
    this.#options.changed();
  }

  #bitten(value: unknown): void {
    const { by, health } = value as { readonly by: string; readonly health: number };
    this.#notice =
      health > 0 ? `A ${by} bites you: you have ${health} health left.` : `The ${by} has you. Rest for ten seconds.`;
    this.#options.changed();
  }

  #refused(outcome: Outcome<unknown>): void {
    const stored = sessionStorage.getItem(STORED);
    this.leave();
    this.#notice = wordsOf(outcome);
    // Whom nobody could let in may come back when the page is loaded anew.
    if (outcome.kind !== 'rejected' && stored !== null) sessionStorage.setItem(STORED, stored);
    this.#options.changed();
  }

  /** For when the page is loaded anew. */
  store(): void {
    const session = this.#client?.session;
    if (session === undefined) return;
    const stored: Stored = { name: this.#name, session, place: this.#place };
    sessionStorage.setItem(STORED, JSON.stringify(stored));
  }
}

/** An outcome as a player reads it. */
export function wordsOf(outcome: Outcome<unknown>): string {
  switch (outcome.kind) {
    case 'done':
      return outcome.value === null ? 'done' : `done: ${JSON.stringify(outcome.value)}`;
    case 'rejected':
      return `refused, ${outcome.reason.replaceAll('-', ' ')}${outcome.detail === undefined ? '' : ` (${outcome.detail})`}`;
    case 'unavailable':
      return 'it did not happen, because nobody can decide it now: ask again in a moment';
    case 'uncertain':
      return 'it may have happened: the answer was lost';
  }
}

async function chancesOf(
  client: Pick<Client, 'call' | 'player'>,
  world: { hasStock(feature: string): boolean },
): Promise<readonly Chance[]> {
  const [offers, invitations, lots] = await Promise.all([
    client.call('trade.offers', null),
    world.hasStock('guilds') ? client.call('guilds.invitations', null) : undefined,
    world.hasStock('auctions') ? client.call('auctions.search', { kind: null, after: 0 }) : undefined,
  ]);
  const received = valuesOf(offers).filter(({ to }) => to === client.player);
  const others = valuesOf(lots).filter(({ seller, bidder }) => seller !== client.player && bidder !== client.player);
  return [
    ...received.map(({ offer, from, give, want }): Chance => {
      const text = `gives ${stakeWords(give)} for ${stakeWords(want)}`;
      return { by: from, text, act: 'Accept', call: 'trade.accept', args: { offer } };
    }),
    ...valuesOf(invitations).map(({ guild, guildName, by }): Chance => {
      return {
        by: by.player,
        text: `invites you to ${guildName}`,
        act: 'Join',
        call: 'guilds.accept',
        args: { guild },
      };
    }),
    ...others.slice(0, LOTS_MAX).map(({ lot, seller, items, gold, bidder }): Chance => {
      const bid = bidder === 0 ? gold : gold + 1;
      const text = `sells ${items.map(({ kind }) => kind).join(', ')}`;
      return { by: seller, text, act: `Bid ${bid}`, call: 'auctions.bid', args: { lot, gold: bid } };
    }),
  ];
}

/** Returns no values for a query that failed or wasn't made. The page repeats its queries every few seconds. */
function valuesOf<Each>(
  outcome:
    | { readonly kind: 'done'; readonly value: readonly Each[] }
    | { readonly kind: 'rejected' | 'unavailable' | 'uncertain' }
    | undefined,
): readonly Each[] {
  return outcome?.kind === 'done' ? outcome.value : [];
}

function stakeWords({ gold, items }: { readonly gold: number; readonly items: readonly number[] }): string {
  const words = [
    ...(gold > 0 ? [`${gold} gold`] : []),
    ...(items.length > 0 ? [items.length === 1 ? 'an item' : `${items.length} items`] : []),
  ];
  return words.join(' and ') || 'nothing';
}
