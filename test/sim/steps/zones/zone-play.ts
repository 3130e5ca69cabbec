// Plays one seed on a region with two zones: splits, merges, commands, events and creatures, between failovers.
//
// Gateways use any map that there ever was, and repeat commands at any log, also long after the answer. Batches of events
// arrive in parts, and twice. In the end the faults stop, all must finish, and `zone-checks.ts` counts what has happened.
import { Random } from '../../../../src/base/random.ts';
import { TileOwners, type TileOwner } from '../../../../src/base/zone-tiles.ts';
import { LATER } from '../../../../src/wire/economy/journeys.ts';
import { UNDER_WAY } from '../../../../src/wire/calls/under-way.ts';
import { ELSEWHERE, ZONES } from '../../../../src/wire/zones/zones.ts';
import { lastMoveIn } from '../../../../src/world/zones/lost-moves.ts';
import { piecesOf } from '../../../../src/world/zones/tile-moves.ts';
import { type Order, ownersOf, type Trace, wrongAtEnd, wrongTiles } from './zone-checks.ts';
import { FIELD, placeIn, QUARTERS, zoneGame } from './zone-game.ts';
import { REGION, type Said, START_MS, type TailedLog, ZonedRegion } from './zoned-region.ts';

const PLAYERS = [1, 2, 3];
const STEPS = 160;
/** Without faults, all must finish within this many rounds of 50 ms. */
const CALM_ROUNDS_MAX = 400;
/** A client has at most this many commands without an answer. */
const OPEN_MAX = 2;

/** Returns what went wrong, or `undefined`. */
export function playZones(seed: number): string | undefined {
  return new ZonePlay(seed).play();
}

class ZonePlay {
  readonly #random: Random;
  readonly #world = new ZonedRegion(zoneGame);
  readonly #trace: Trace = { players: PLAYERS, beasts: [], orders: [], blessings: [] };
  /** Each map that there ever was. */
  readonly #maps = [new TileOwners(REGION)];
  /** The moves that logs have committed. The map hears of them in any order, and more than once. */
  readonly #news: TileOwner[] = [];
  #ids = 0;
  #wrong: string | undefined;

  constructor(seed: number) {
    this.#random = new Random(seed);
  }

  play(): string | undefined {
    this.#begin();
    const weighted: readonly (readonly [number, () => void])[] = [
      [22, () => this.#deliver()],
      [18, () => this.#anyLog().commit(this.#random.integer(1, 6))],
      [14, () => this.#repeat()],
      [8, () => this.#order()],
      [6, () => this.#pass()],
      [5, () => this.#seal()],
      [4, () => this.#publish()],
      [3, () => this.#bless()],
      [3, () => this.#anyLog().failOver()],
      [2, () => this.#pick(this.#world.logs).append(`${ZONES}.learn`, this.#pick(this.#maps).all)],
      [2, () => this.#world.round()],
      [1, () => this.#spawn(this.#pick(this.#world.logs))],
      [1, () => this.#pick(this.#world.logs).append(`${ZONES}.empty`, null)],
    ];
    const actions = weighted.flatMap(([weight, action]) => new Array<() => void>(weight).fill(action));
    for (let step = 0; step < STEPS && this.#wrong === undefined; step++) {
      this.#pick(actions)();
      this.#wrong ??= wrongTiles(this.#world);
    }
    const stuck = this.#wrong ?? this.#finish();
    return this.#wrong ?? stuck ?? wrongAtEnd(this.#world, this.#trace);
  }

  /** The region answers some commands before it has zones, and their clients may not hear of it. */
  #begin(): void {
    const { region, logs } = this.#world;
    for (const log of logs) log.skewMs = this.#random.integer(0, 500);
    for (const player of PLAYERS) region.append('field.open', { player });
    for (const quarter of [0, 0, 1, 2, 3]) region.append('field.plant', { quarter });
    for (let beasts = 0; beasts < 3; beasts++) this.#spawn(region);
    region.commit();
    for (let orders = 0; orders < 3; orders++) this.#order(region);
    this.#world.join();
    region.commit();
  }

  #pick<Item>(items: readonly Item[]): Item {
    return this.#random.pick(items) as Item;
  }

  #anyLog(): TailedLog {
    return this.#pick([this.#world.group, ...this.#world.logs, ...this.#world.logs]);
  }

  #pass(): void {
    this.#world.nowMs += this.#random.integer(10, 200);
    for (const log of this.#world.logs) if (log.isDue && this.#random.chance(2, 3)) log.tick();
  }

  #spawn(log: TailedLog): void {
    const args = { quarter: this.#random.integer(0, 3), roams: this.#random.integer(0, 3) };
    log.append(
      'field.spawn',
      args,
      {},
      (said) => said.kind === 'done' && this.#trace.beasts.push(said.value as number),
    );
  }

  #bless(): void {
    const args = { id: ++this.#ids, beast: this.#pick(this.#trace.beasts), player: this.#pick(PLAYERS) };
    this.#world.group.append('bank.bless', args, {}, () => this.#trace.blessings.push(args));
  }

  #deliver(): void {
    const batch = this.#random.pick([this.#world.group, ...this.#world.logs].flatMap((log) => log.pending));
    if (batch === undefined) return;
    const count = this.#random.chance(1, 3) ? this.#random.integer(1, batch.events.length) : Infinity;
    this.#world.deliver({ ...batch, events: batch.events.slice(0, count) }, this.#random.chance(1, 8));
    if (this.#random.chance(1, 2)) this.#world.log(batch.to).commit();
  }

  #order(log?: TailedLog): void {
    const player = this.#pick(PLAYERS);
    const own = this.#trace.orders.filter((order) => order.player === player);
    if (own.filter(({ answer }) => answer === undefined).length >= OPEN_MAX) return;
    const [id, beast] = [++this.#ids, this.#pick(this.#trace.beasts)];
    const [call, args] = this.#pick([
      ['strike', { id, beast }],
      ['buy', { id, beast }],
      ['herd', { id, beast, quarter: this.#random.integer(0, 3) }],
      ['give', { id, to: this.#pick(PLAYERS.filter((other) => other !== player)) }],
    ] as const);
    const number = own.length + 1;
    const answeredBelow = own.find(({ answer }) => answer === undefined)?.number ?? number;
    const order: Order = { player, number, answeredBelow, call, args, next: undefined, answer: undefined };
    this.#trace.orders.push(order);
    this.#send(order, log ?? this.#logByMap(), true);
  }

  #logByMap(): TailedLog {
    return this.#world.log(this.#pick(this.#maps).logAt(placeIn(this.#random.integer(0, 3))));
  }

  #repeat(): void {
    const open = this.#trace.orders.filter(({ answer }) => answer === undefined);
    const order = this.#random.pick(this.#random.chance(1, 4) ? this.#trace.orders : open);
    if (order === undefined) return;
    const next = this.#random.chance(3, 4) ? order.next : undefined;
    this.#send(order, next === undefined ? this.#pick(this.#world.logs) : this.#world.log(next), true);
  }

  #send(order: Order, log: TailedLog, mayBeLost: boolean): void {
    const { player, number, answeredBelow, call, args } = order;
    const session = { session: player, sessionExpiresAtMs: START_MS + 86_400_000, player, number, answeredBelow };
    const isLost = mayBeLost && this.#random.chance(1, 4);
    order.next = log.number;
    log.append(`field.${call}`, args, session, (said) => isLost || this.#hear(order, said));
  }

  #hear(order: Order, said: Said): void {
    const answer = said.kind === 'done' ? `done ${String(said.value)}` : said.reason;
    if (said.kind === 'rejected' && answer === ELSEWHERE) order.next = Number(said.detail);
    if ([ELSEWHERE, UNDER_WAY, LATER].includes(answer)) return;
    if (order.answer !== undefined && answer !== order.answer && answer !== 'already-answered')
      this.#wrong ??= `the command ${order.args.id} was answered "${order.answer}", and then "${answer}"`;
    order.answer ??= answer;
  }

  /** A split or a merge. Now and then an operator tries to restore the source to the moment before. */
  #seal(): void {
    const {
      log: number,
      shift,
      x,
      y,
    } = this.#pick(piecesOf(this.#pick(this.#maps.slice(-2)), this.#pick([FIELD, ...QUARTERS])));
    const log = this.#world.log(number);
    const to = this.#pick(this.#world.logs.filter((other) => other !== log)).number;
    const players = PLAYERS.filter(() => this.#random.chance(1, 2));
    const isRestored = this.#random.chance(1, 6);
    if (isRestored) log.commit();
    const checkpoint = isRestored ? { at: log.index, bytes: log.primary.machine.snapshot() } : undefined;
    log.append(`${ZONES}.seal`, { shift, x, y, to, players });
    if (checkpoint === undefined) return;
    log.commit();
    for (const batch of log.pending) if (batch.to === to) this.#world.deliver(batch, true);
    if (lastMoveIn(log.copy.parts()) <= checkpoint.at) log.restore(checkpoint.bytes);
  }

  /** Each log reports the tiles that it has opened. */
  #publish(): void {
    for (const { copy, number } of this.#world.logs)
      this.#news.push(...ownersOf(copy).all.filter((owner) => owner.log === number && !this.#news.includes(owner)));
    for (const news of [this.#random.pick(this.#news), this.#news.at(-1)]) {
      const before = this.#maps.at(-1) as TileOwners;
      const map = news === undefined ? before : before.with(news);
      if (map !== before) this.#maps.push(map);
      const generations = (owners: TileOwners): number[] =>
        QUARTERS.map((each) => owners.newestAround(each)?.generation ?? 0);
      if (generations(map).some((generation, at) => generation < (generations(before)[at] ?? 0)))
        this.#wrong ??= 'the map goes back';
    }
  }

  /** Returns what is stuck, if the world doesn't come to rest. */
  #finish(): string | undefined {
    const { logs } = this.#world;
    let open: readonly Order[] = [];
    for (let round = 0; round < CALM_ROUNDS_MAX; round++) {
      open = this.#trace.orders.filter(({ answer }) => answer === undefined);
      for (const order of open) this.#send(order, this.#world.log(order.next ?? REGION), false);
      const isBusy = this.#world.round() || open.length > 0;
      const isDueSoon = logs.some((log) => (log.primary.machine.dueMs?.(0) ?? Infinity) < log.nowMs + 2_000);
      if (!isBusy && !isDueSoon) return undefined;
      this.#world.nowMs += isBusy ? 50 : 200;
    }
    return `it does not end: the commands [${open.map(({ args }) => args.id).join()}] have no answer`;
  }
}
