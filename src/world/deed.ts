// What simulated players do in a world, and what they learn by it: each deed once, whoever plays.
//
// The simulator (`sim/play`), demo worlds (`crowd`) and fault tests (`chaos`) draw these deeds, each in its own
// proportions. A studio's own stand beside its features, in the file that `--world` names.
// Invariant: recorded seeds replay the simulator's draws. A deed that draws more, or in another order, gives other runs.
import { InvalidInputError } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import type { OfferNumber } from '../system/trade.ts';
import type { Job } from '../wire/regional-calls.ts';
import type { Lock } from '../stock/locks.ts';

const OFFERS_MAX = 64;
const GUILDS_MAX = 4;
const JOBS_MAX = 8;

/** An action of a simulated player: a call and its arguments. */
export interface Deed {
  /** The name of a command or query that players may make, as `feature.call`. */
  readonly call: string;
  /** The call's arguments. */
  readonly args: unknown;
}

/** What simulated players have learned about the world. Actions use it to name things that exist. */
export interface Known {
  /** The numbers of the players. */
  readonly players: number[];
  /** The IDs of each player's items, as last seen. */
  readonly items: Map<number, readonly number[]>;
  /** The numbers of the latest trade offers. */
  readonly offers: number[];
  /** The crafting jobs as last seen, by player and region. */
  readonly jobs: Map<string, readonly number[]>;
  /** The numbers of the latest guilds. */
  readonly guilds?: number[];
  /** The lock that each player was last seen to hold. */
  readonly locks?: Map<number, Pick<Lock, 'lock' | 'token'>>;
}

/**
 * A function that chooses the next action of a simulated player. It must use only its arguments, so that a seed repeats
 * the same run. A regional call may run in any region.
 */
export type DrawDeed = (random: Random, player: number, known: Known) => Deed;

/** What `check` returns. Throws `InvalidInputError` for a deed that nobody can do: every promise about it would be kept. */
export function sound<Checked>({ call }: Deed, isAskable: boolean, check: () => Checked): Checked {
  if (!isAskable) throw new InvalidInputError(`drawDeed drew "${call}", which players can't ask`);
  try {
    return check();
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new InvalidInputError(`drawDeed drew "${call}" with arguments that it can't have: ${why}`, { cause });
  }
}

/** A player who is about to trade, and another one. */
export interface Trader {
  readonly random: Random;
  readonly player: number;
  readonly to: number;
  readonly known: Pick<Known, 'items' | 'offers'>;
}

export function giveGold({ random, to }: Trader, goldMax: number): Deed {
  return { call: 'trade.give', args: { to, gold: random.integer(1, goldMax), items: [] } };
}

/** `undefined` for a player who has nothing, as far as is known. */
export function giveItem({ random, player, to, known }: Trader): Deed | undefined {
  const item = random.pick(known.items.get(player) ?? []);
  return item === undefined ? undefined : { call: 'trade.give', args: { to, gold: 0, items: [item] } };
}

/** Gold on both sides, and mostly an item. */
export function makeOffer({ random, player, to, known }: Trader, goldMax: number): Deed {
  const stakeOf = (owner: number): unknown => {
    const gold = random.integer(0, goldMax);
    const item = random.pick(known.items.get(owner) ?? []);
    return { gold, items: item === undefined || random.chance(1, 3) ? [] : [item] };
  };
  return { call: 'trade.offer', args: { to, give: stakeOf(player), want: stakeOf(to) } };
}

/** One that is known, or the first that there ever was. */
export function settleOffer({ random, known }: Pick<Trader, 'random' | 'known'>, how: 'accept' | 'withdraw'): Deed {
  return { call: `trade.${how}`, args: { offer: random.pick(known.offers) ?? 1 } };
}

/** Who asked, and in which region, where one decides the call. */
export interface Asker {
  readonly player: number;
  readonly region?: number | string | undefined;
}

/** Takes in what an answer shows. */
export function learn(known: Known, by: Asker, call: string, value: unknown): void {
  SHOWN[call]?.(known, by, value as never);
}

export function jobsOf(known: Known, by: Asker): readonly number[] {
  return known.jobs.get(placeOf(by)) ?? [];
}

/** By call, what its answer changes in what players know. */
const SHOWN: Readonly<Record<string, (known: Known, by: Asker, value: never) => void>> = {
  'holdings.open': learnItems,
  'holdings.mine': learnItems,
  'trade.offer': (known, _by, { offer }: OfferNumber) => keepLatest(known.offers, offer, OFFERS_MAX),
  'guilds.found': (known, _by, { guild }: { readonly guild: number }) =>
    keepLatest(known.guilds ?? [], guild, GUILDS_MAX),
  'locks.acquire': learnLock,
  'locks.renew': learnLock,
  'locks.mine': (known, by, [lock]: readonly Lock[]) => learnLock(known, by, lock),
  'crafting.start': (known, by, { job }: Job) => {
    known.jobs.set(placeOf(by), [...jobsOf(known, by), job].slice(-JOBS_MAX));
  },
  'crafting.mine': (known, by, { jobs }: { readonly jobs: readonly Job[] }) => {
    known.jobs.set(
      placeOf(by),
      jobs.map(({ job }) => job),
    );
  },
};

function learnItems(
  known: Known,
  { player }: Asker,
  { items }: { readonly items: readonly { readonly id: number }[] },
): void {
  known.items.set(
    player,
    items.map(({ id }) => id),
  );
}

function learnLock({ locks }: Known, { player }: Asker, lock: Lock | undefined): void {
  if (lock === undefined) locks?.delete(player);
  else locks?.set(player, lock);
}

function keepLatest(known: number[], one: number, most: number): void {
  known.push(one);
  if (known.length > most) known.shift();
}

function placeOf({ player, region }: Asker): string {
  return `${player} ${region}`;
}
