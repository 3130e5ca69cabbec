// Keeps a player's `joined` and `left` in turn, although each realm's home reports its own players.
//
// `home-log.ts` gives such work its log as the origin, once the world has realms. A player's slot has a mark for each
// feature and each log that has them online. Marks change together with the rule, so two logs' work may come in any order.
// 1. The first mark runs `joined`, and the removal of the last one runs `left`.
// 2. A `left` from the player's own realm also removes all older marks. So a realm that is cut off keeps no traveller online.
//    Newer marks stay, because that `left` may have waited behind a cut while the player lived elsewhere.
import { JOINED, LEFT, VISITS } from '../../wire/accounts/visit-calls.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { realmsIn } from '../realms/realms-feature.ts';
import { firstIn } from './home-state.ts';
import type { Shard } from './shard.ts';

export interface OnlineMark {
  readonly feature: string;
  readonly log: number;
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
  const [rest, elsewhere] = [all.filter((mark) => !own.includes(mark)), own.filter(({ log }) => log !== origin)];
  if (rule.endsWith(JOINED)) {
    visits.setMarks(player, [...rest, ...elsewhere, { feature: feature.name, log: origin }]);
    return elsewhere.length === 0 && Object.hasOwn(feature.commands, JOINED);
  }
  const realms = realmsIn(shard.here);
  const isFromHome = realmWithLog(realms, origin) === realmWithLog(realms, shard.homeOf(player));
  const kept = isFromHome ? own.slice(own.findIndex(({ log }) => log === origin) + 1) : elsewhere;
  visits.setMarks(player, [...rest, ...kept]);
  return kept.length === 0 && (isFromHome || own.length > 0) && Object.hasOwn(feature.commands, LEFT);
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
    return !waiting.some(({ work }) => isMarked(work)) && marks.every((mark) => mark.feature !== feature);
  });
  visits.setMarks(player, [...marks, ...unmarked.map((feature) => ({ feature, log }))]);
}

/** Only the hub opens holdings. So a home learns of that when the slot arrives. */
export function noteArrival(shard: Shard, player: number): void {
  if (shard.here.realm !== undefined && shard.shards.hasHoldings(player)) visitsIn(shard)?.noteHoldings(player);
}

function visitsIn({ parts }: Shard): MarkingVisits | undefined {
  return parts.find(({ feature }) => feature.name === VISITS)?.state as MarkingVisits | undefined;
}
