// What the entries of a region's log do to players and things, by what they show of space.
//
// `thing-invariants.ts` has one per region. Whoever is struck, bitten or has taken something stood there, as the entry itself says.
import { distanceMm } from '../../base/earth.ts';
import { decodeWith } from '../../wire/schema.ts';
import { turn, TURN, type Turns } from '../../wire/space/turns.ts';
import type { Feature } from '../../world/core/feature.ts';
import { wilds } from '../../demo/wilds.ts';
import { callOf } from '../../world/core/named-calls.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { RegionHistory } from '../checks/region-history.ts';
import type { CommittedEntry } from './committed-region.ts';

// As the manual says.
const REACH_MM = 3_000;
const BITE_MM = 2_000;
/** So long a player lies there. */
const DOWN_MS = 10_000;
/** A beast that looks around sees twice as far. */
const NEAR_MM = 20_000;

const pick = callOf<{ readonly find: number }, { readonly kind: string }>(wilds as Feature, 'pick');
const strike = callOf<{ readonly beast: number }, unknown>(wilds as Feature, 'strike');
const LOOKING = `wilds.${TURN}`;
const BITTEN = 'wilds.bitten';

/** A player whom each look must show, wherever they stand. */
export interface SteadyPlayer {
  readonly player: number;
  readonly place: Place;
}

export class EntryChecks {
  /** How many things were taken, and how often a beast bit somebody. */
  readonly done = { taken: 0, struck: 0, bitten: 0, turns: 0 };
  readonly #history: RegionHistory;
  readonly #steady: () => readonly SteadyPlayer[];
  readonly #takers: Map<number, number>;
  /** Until when beasts pass over players whom they have felled, by the log's time. */
  readonly #downMs: Map<number, number>;
  /** What each player has picked up: `player kind`. */
  readonly taken: string[] = [];

  /** A zone shares its things and players with the checks of its `region`. */
  constructor(history: RegionHistory, steady: () => readonly SteadyPlayer[], region?: EntryChecks) {
    this.#takers = region === undefined ? new Map() : region.#takers;
    this.#downMs = region === undefined ? new Map() : region.#downMs;
    this.#history = history;
    this.#steady = steady;
  }

  isTaken(find: number): boolean {
    return this.#takers.has(find);
  }

  judge(entry: CommittedEntry): void {
    const { command, reply, index } = entry;
    const isDone = reply?.kind === 'done' && reply.order === index;
    const looked = command?.call === LOOKING && isDone ? decodeWith(turn.args, command.args) : undefined;
    if (looked === undefined) this.#isUnseen(entry);
    else this.#looks(entry, looked);
    if (!isDone || command === undefined) return;
    if (command.call === pick.name) this.#takes(entry, command.player, decodeWith(pick.shape.args, command.args).find);
    else if (command.call === strike.name) {
      this.done.struck += 1;
      this.#isReached(entry, `wilds.beasts ${decodeWith(strike.shape.args, command.args).beast}`);
    }
  }

  /** Of an entry that shows nobody: no beast acts by it. */
  #isUnseen({ index, notices, asleep }: CommittedEntry): void {
    const bitten = notices.find(({ push }) => push === BITTEN);
    const [slept] = asleep;
    if (bitten !== undefined)
      this.#history.broken('LOOK', `entry ${index}: player ${bitten.player} is bitten, and nobody looked who is near`);
    if (slept !== undefined)
      this.#history.broken('LOOK', `entry ${index}: the rule for ${slept} has run, and nobody looked who is near`);
  }

  #takes(entry: CommittedEntry, player: number, find: number): void {
    this.done.taken += 1;
    if (entry.reply?.kind === 'done')
      this.taken.push(`${player} ${decodeWith(pick.shape.value, entry.reply.value).kind}`);
    const taker = this.#takers.get(find);
    if (taker !== undefined)
      this.#history.broken(
        'TAKEN',
        `entry ${entry.index}: player ${player} takes find ${find}, which player ${taker} has`,
      );
    this.#takers.set(find, player);
    this.#isReached(entry, `wilds.finds ${find}`);
  }

  #isReached({ index, command, placeOf }: CommittedEntry, id: string): void {
    const [at, place] = [command?.at, placeOf(id)];
    if (at !== undefined && place !== undefined && distanceMm(at, place) <= REACH_MM) return;
    const stands = at === undefined ? 'the entry does not say where they stand' : 'it is out of reach';
    this.#history.broken('LOOK', `entry ${index}: player ${command?.player} has reached ${id}, and ${stands}`);
  }

  #looks(entry: CommittedEntry, { rules, people, turns }: Turns): void {
    const { index, notices, placeOf } = entry;
    const steady = this.#steady();
    const bites = new Map(
      notices.flatMap(({ push, player, value }) =>
        push === BITTEN ? [[(value as { readonly beast: number }).beast, player]] : [],
      ),
    );
    for (const { rule, key, near } of turns) {
      const place = placeOf(`wilds.beasts ${key}`);
      if (place === undefined || rules[rule] !== 'beasts.turnsAt') continue;
      this.done.turns += 1;
      const shown = near.flatMap((each) => people[each] ?? []);
      const bitten = bites.get(Number(key));
      if (bites.delete(Number(key))) this.done.bitten += 1;
      const seen = shown.find(({ player }) => player === bitten);
      if (bitten !== undefined && (seen === undefined || distanceMm(place, seen) > BITE_MM)) {
        this.#history.broken(
          'LOOK',
          `entry ${index}: beast ${key} bites player ${bitten}, and is not shown them within its reach`,
        );
      }
      const missed = steady.find(
        ({ player, place: at }) => distanceMm(place, at) < NEAR_MM && !shown.some((each) => each.player === player),
      );
      if (missed === undefined) continue;
      const metres = Math.round(distanceMm(place, missed.place) / 1_000);
      this.#history.broken(
        'TURN',
        `entry ${index}: beast ${key} is not shown player ${missed.player}, who stands ${metres} metres away all the while`,
      );
    }
    for (const { push, player, value } of notices) {
      if (push === BITTEN && (value as { readonly health: number }).health === 0)
        this.#downMs.set(player, entry.timeMs + DOWN_MS);
    }
    for (const row of entry.asleep) {
      const seen = turns
        .find(({ rule, key }) => `${rules[rule]} ${key}` === row)
        ?.near.flatMap((each) => people[each] ?? []);
      const prey = seen?.find(({ player }) => (this.#downMs.get(player) ?? 0) < entry.timeMs);
      if (seen !== undefined && prey === undefined) continue;
      this.#history.broken(
        'LOOK',
        `entry ${index}: ${row} rests, and ${prey === undefined ? 'nobody looked' : `was shown player ${prey.player}`}`,
      );
    }
    const [other] = bites;
    if (other !== undefined)
      this.#history.broken(
        'LOOK',
        `entry ${index}: beast ${other[0]} bites player ${other[1]}, and it is not its turn`,
      );
  }
}
