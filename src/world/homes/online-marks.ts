// Keeps a player's `joined` and `left` in turn, although each realm's home reports its own players.
//
// `home-log.ts` gives such work its log as the origin, once the world has realms. A player's slot has a mark for each
// feature and each log that has them online. Marks change together with the rule, so two logs' work may come in any order.
// 1. The first mark runs `joined`, and the removal of the last one runs `left`.
// 2. A `left` from the player's own realm also ends all older marks. So a realm that is cut off keeps no traveller online.
//    Newer marks stay, because that `left` may have waited behind a cut while the player lived elsewhere.
// 3. A log's own `left` changes nothing after that, even if a merge has made the log the player's home meanwhile.
import { JOINED, LEFT, VISITS } from '../../wire/accounts/visit-calls.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { realmsIn } from '../realms/realms-feature.ts';
import { firstIn } from './home-state.ts';
import type { Shard } from './shard.ts';

export interface OnlineMark {
  readonly feature: string;
  readonly log: number;
  /** The `left` of another log has ended this stay. The mark remains until its own log's `left` arrives. */
  readonly isEnded: boolean;
}

/** Holds one feature's marks after a `joined` or `left`, and says whether that rule must run. */
export interface Turn {
  readonly marks: readonly OnlineMark[];
  readonly runs: boolean;
}

/** The state of `$visits` has these methods. */
export interface MarkingVisits {
  marksOf(player: number): readonly OnlineMark[];
  setMarks(player: number, marks: readonly OnlineMark[]): void;
  /** Returns whether this log has asked for the player's `joined`, and for no `left` since. */
  isTold(player: number): boolean;
  /** Makes a `joined` due that has waited for the player's holdings. */
  noteHoldings(player: number): void;
}

export function isMarked({ kind, origin }: Work): boolean {
  return kind === 'handler' && origin > 0;
}

/** Work that waits for a shard behind a cut goes to this line, so that the player's other features go on. */
export function lateLineOf({ player, feature }: Pick<Work, 'player' | 'feature'>): string {
  return `late visitor ${player} ${feature}`;
}

/** Changes the marks for a `joined` or `left`, and returns whether its rule must run. */
export function takesTurn(shard: Shard, { player, rule, origin, feature: name }: Work): boolean {
  const [visits, feature] = [visitsIn(shard), shard.guarded(name)?.feature];
  if (visits === undefined || feature === undefined || shard.watch.touches(player)) return false;
  // A publish may have renamed or removed a feature.
  const all = visits.marksOf(player).filter((mark) => shard.guarded(mark.feature) !== undefined);
  const own = all.filter((mark) => shard.guarded(mark.feature)?.feature === feature);
  const realms = realmsIn(shard.here);
  const isFromHome = realmWithLog(realms, origin) === realmWithLog(realms, shard.homeOf(player));
  const isJoin = rule.endsWith(JOINED);
  const { marks, runs } = isJoin ? afterJoin(own, feature.name, origin) : afterLeave(own, origin, isFromHome);
  visits.setMarks(player, [...all.filter((mark) => !own.includes(mark)), ...marks]);
  return runs && Object.hasOwn(feature.commands, isJoin ? JOINED : LEFT);
}

export function afterJoin(marks: readonly OnlineMark[], feature: string, origin: number): Turn {
  const elsewhere = marks.filter(({ log }) => log !== origin);
  return { marks: [...elsewhere, { feature, log: origin, isEnded: false }], runs: isOffline(elsewhere) };
}

/** A player without marks counts as online in their own realm. See `markTraveller`. */
export function afterLeave(marks: readonly OnlineMark[], origin: number, isFromHome: boolean): Turn {
  const own = marks.findIndex(({ log }) => log === origin);
  if (marks[own]?.isEnded === true) return { marks: marks.toSpliced(own, 1), runs: false };
  const kept = marks
    .map((mark, at) => (isFromHome && at < own ? { ...mark, isEnded: true } : mark))
    .filter(({ log }) => log !== origin);
  return { marks: kept, runs: isOffline(kept) && (isFromHome || !isOffline(marks)) };
}

function isOffline(marks: readonly OnlineMark[]): boolean {
  return marks.every(({ isEnded }) => isEnded);
}

/** The hub calls it for a traveller. They have no marks if they joined with `holdings.open`, or before the second realm. */
export function markTraveller(shard: Shard, player: number): void {
  const { parts, state, number: log } = shard;
  const visits = visitsIn(shard);
  if (visits?.isTold(player) !== true) return;
  const marks = visits.marksOf(player);
  const hearers = parts.flatMap(({ feature }) => (feature.needs.includes(VISITS) ? feature.name : []));
  const unmarked = hearers.filter((feature) => {
    const waiting = [`visitor ${player}`, lateLineOf({ player, feature })].flatMap(
      (line) => firstIn(state.jobs, line) ?? [],
    );
    return !waiting.some(({ work }) => isMarked(work)) && isOffline(marks.filter((mark) => mark.feature === feature));
  });
  const others = marks.filter((mark) => mark.log !== log || !unmarked.includes(mark.feature));
  visits.setMarks(player, [...others, ...unmarked.map((feature) => ({ feature, log, isEnded: false }))]);
}

/** Only the hub opens holdings. So a home learns of that when the slot arrives. */
export function noteArrival(shard: Shard, player: number): void {
  if (shard.here.realm !== undefined && shard.shards.hasHoldings(player)) visitsIn(shard)?.noteHoldings(player);
}

function visitsIn({ parts }: Shard): MarkingVisits | undefined {
  return parts.find(({ feature }) => feature.name === VISITS)?.state as MarkingVisits | undefined;
}
