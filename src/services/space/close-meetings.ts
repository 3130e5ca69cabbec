// Runs the rules of `.met` with a short distance, once for each player who comes that close to a row.
//
// `turns.ts` has one for each log whose primary is here, and calls it ten times a second.
// 1. A player's meetings run one after the other, in the order of their way.
// 2. On maps, a rule that moves the player ends that way. So two portals side by side take a player once.
// 3. A player who appears on a map meets no row at that place. So nobody bounces between two portals.
import { noteLimit } from '../../base/reached-limits.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { type LookedRow, NEAR_MAX, TURNS_MAX } from '../../wire/space/turns.ts';
import { placeAt } from '../../wire/spot.ts';
import { isClose } from '../../world/hooks/looking.ts';
import { plotAt } from '../../world/terrain/plot-grid.ts';
import type { Looking } from '../../world/space-rules.ts';
import { type PassedRow, PassedRows, type Sweep } from '../../world/space/passed-rows.ts';
import { legAt, type WalkedWay } from '../../world/space/trail.ts';
import { findPlayers, type PlayerPlaces } from './find-players.ts';
import { fitting, type TurnedLog, undoneIn, withComer } from './turn-entries.ts';

/** So many meetings of one player may wait for the log. */
const WAITING_MAX = 256;

export interface WalkedSpace extends PlayerPlaces {
  /** Returns each player's way since the last call. */
  takeWays?(region: number): readonly WalkedWay[];
}

interface Passer {
  readonly player: number;
  readonly rows: PassedRows;
  waiting: PassedRow[];
  /** A meeting that the log has put off rests until the next look. */
  state: 'ready' | 'sent' | 'resting';
  plot: number | undefined;
  /** One of their meetings has just moved the player here. */
  arrival: Place | undefined;
}

interface Sent {
  readonly passer: Passer;
  readonly looked: LookedRow;
  readonly moves: number | undefined;
}

export class CloseMeetings {
  readonly #log: TurnedLog;
  readonly #space: WalkedSpace;
  readonly #clock: Clock;
  #passers = new Map<number, Passer>();
  /** Holds the players whose meetings wait. */
  readonly #busy = new Set<Passer>();
  #lookedAtMs: number | undefined;

  constructor(log: TurnedLog, space: WalkedSpace, clock: Clock) {
    this.#log = log;
    this.#space = space;
    this.#clock = clock;
  }

  look(features: readonly Looking[]): void {
    const { set, machine } = this.#log;
    const rules = features.flatMap(({ feature, rules: { met }, rowsOf }) =>
      met.filter(isClose).map((rule) => ({ feature, rule, rows: rowsOf(rule) })),
    );
    if (rules.length === 0 || (set.standing?.role ?? 'primary') !== 'primary') return this.forget();
    const toMs = set.timeMs();
    const sweep = { rules, fromMs: this.#lookedAtMs ?? toMs, toMs };
    const [known, hasMaps] = [this.#passers, machine.space.terrain !== undefined];
    this.#lookedAtMs = toMs;
    this.#passers = new Map(Array.from(this.#busy, (passer) => [passer.player, passer]));
    for (const way of this.#space.takeWays?.(set.number) ?? [])
      this.#follow(known.get(way.player) ?? newPasser(way.player), way, sweep, hasMaps);
    for (const passer of this.#busy) if (passer.state === 'resting') passer.state = 'ready';
    this.#send();
  }

  /** Call it while another node is the primary. */
  forget(): void {
    if (this.#lookedAtMs === undefined) return;
    this.#passers.clear();
    this.#busy.clear();
    this.#lookedAtMs = undefined;
  }

  #follow(passer: Passer, { player, legs }: WalkedWay, sweep: Sweep, hasMaps: boolean): void {
    const start = hasMaps ? legs[0]?.from : undefined;
    const plot = start && plotAt(start);
    const arrival = plot === passer.plot ? passer.arrival : start;
    this.#passers.set(player, passer);
    if (arrival !== undefined) passer.rows.arrive(legAt(arrival), sweep);
    passer.plot = plot;
    passer.arrival = undefined;
    const passed = passer.rows.along(legs, sweep, WAITING_MAX - passer.waiting.length);
    if (passed.length === 0) return;
    if (passer.waiting.push(...passed) === WAITING_MAX) noteLimit('waiting-meetings', passed[0]?.rule.of);
    this.#busy.add(passer);
  }

  #send(): void {
    const ready = [...this.#busy].filter(({ state }) => state === 'ready');
    for (const [feature, passers] of Map.groupBy(ready, ({ waiting }) => waiting[0]?.feature ?? '')) {
      const left = passers.flatMap((passer) => this.#prepare(passer) ?? []);
      while (left.length > 0) {
        const { command, count } = fitting(
          feature,
          left.slice(0, TURNS_MAX).map(({ looked }) => looked),
        );
        this.#propose(command, left.splice(0, count));
      }
    }
  }

  /** Returns `undefined` if the rule needs other players, who are still coming back after a failover. */
  #prepare(passer: Passer): Sent | undefined {
    const { set, machine } = this.#log;
    const {
      player,
      waiting: [next],
    } = passer;
    if (next === undefined) return undefined;
    const { feature, rule, key, place, passedAt } = next;
    const { at, sees: metres } = rule;
    const wanted = machine.space.wantedFor(feature, { at, key, place, metres }, set.timeMs());
    const wants = { metres, max: NEAR_MAX, named: [], ...wanted, rule: `${feature}.${at}` };
    const around = metres > rule.metres ? placeAt(place, set.timeMs()) : undefined;
    const found = findPlayers(this.#space, set.number, around, wants);
    if (found === undefined) return undefined;
    const near = withComer({ player, ...passedAt }, found.near, wants.max);
    const looked = { at, key, near, ...(wanted && { located: found.located }) };
    return { passer, looked, moves: machine.space.stayOf(player)?.moves };
  }

  #propose(command: Uint8Array, sent: readonly Sent[]): void {
    for (const { passer } of sent) passer.state = 'sent';
    this.#log.set.propose(
      command,
      (answer) => {
        // An uncertain entry may have run, so it isn't repeated.
        const isUndone = answer.kind === 'answered' ? undoneIn(answer.reply) : () => answer.kind !== 'uncertain';
        for (const [at, each] of sent.entries()) {
          each.passer.state = isUndone(at) ? 'resting' : 'ready';
          if (!isUndone(at)) this.#finish(each);
        }
        if (answer.kind === 'answered' && this.#busy.size > 0) this.#clock.defer(() => this.#send());
      },
      'one',
    );
  }

  #finish({ passer, moves }: Sent): void {
    const met = passer.waiting.shift();
    const stay = this.#log.machine.space.stayOf(passer.player);
    // The stay may have come from another zone in the meantime. Then only another map shows a move.
    const hasLeft = stay !== undefined && met !== undefined && plotAt(stay.place) !== plotAt(met.place);
    if (stay !== undefined && (hasLeft || stay.moves !== (moves ?? stay.moves))) {
      passer.arrival = stay.place;
      passer.waiting = passer.waiting.filter(({ rule, key }) => rule.of === met?.rule.of && key === met.key);
    }
    if (passer.waiting.length === 0) this.#busy.delete(passer);
  }
}

function newPasser(player: number): Passer {
  return { player, rows: new PassedRows(), waiting: [], state: 'ready', plot: undefined, arrival: undefined };
}
