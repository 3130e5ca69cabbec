// Carries across a restore who may get in: sanctions, players' ways in, and the keys of staff and programs.
//
// `host/backup` gives it the last states of the accounts' log, and appends its entries to the cut of that log.
// 1. The newest state that has a row decides. So a lifted ban stays lifted, and a second restore repeats the first one's.
// 2. Ended keys and sessions stay ended, whatever the operator asks for. They may be those that did the damage.
import type { Entry } from '../../protocols/state-machine.ts';
import { moderation } from '../../system/moderation.ts';
import { proofs } from '../../system/proofs.ts';
import type { NewCaller } from '../../system/staff-callers.ts';
import { staff } from '../../system/staff.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import { isPass, MAINTENANCE_ROW, SEEN_ROW } from '../../wire/staff/door-calls.ts';
import { decidedSanctions, isInForce, type Sanction, sanctionsKnown } from '../../wire/staff/sanction-calls.ts';
import type { Feature } from '../../world/core/feature.ts';
import { EVERYBODY } from '../../world/core/sanctions.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import { logsOf } from '../changes/unfinished-changes.ts';
import { homeIn } from '../topology/surroundings.ts';
import type { Topology } from '../topology/topology.ts';
import { changedProofs } from './later-proofs.ts';
import type { LaterSignOuts } from './later-sign-outs.ts';
import { AddedEntries, type PastLog, rowsIn, tableIn } from './past-log.ts';

const SANCTIONS = `${moderation.name}.list`;
const CALLERS = `${staff.name}.callers`;

type StoredSanction = Sanction & { readonly about: string };
type Caller = NewCaller & { readonly isRevoked: boolean };

export interface LaterAccess {
  /** The last states of the cut's timeline and of the later ones, the newest first. */
  readonly ends: readonly PastLog[];
  readonly signOuts: LaterSignOuts;
  /** The time of the log's last entry before the restore. */
  readonly cutMs: number;
  /** The players whose erasure has begun by then. */
  readonly erased: ReadonlySet<number>;
  /** The operator wants the sanctions and the players' ways in as they were at the cut. */
  readonly reverts: boolean;
  readonly nowMs: number;
}

export interface RepeatedAccess {
  /** They follow the cut. */
  readonly entries: readonly Entry[];
  /** These are imposed again, or lifted again if they aren't in force. */
  readonly sanctions: readonly Sanction[];
  /** These players keep a later password. */
  readonly passwords: readonly number[];
  /** These players keep other changes to their ways in. */
  readonly otherProofs: readonly number[];
  readonly signedOut: readonly number[];
  /** These people's and programs' keys were revoked or replaced. */
  readonly callers: readonly string[];
  /** Counts the changes that the log has refused. */
  readonly refused: number;
}

/** Applies the entries to `cut`. */
export function repeatAccess(
  cut: PastLog,
  { ends, signOuts, cutMs, erased, reverts, nowMs }: LaterAccess,
): RepeatedAccess {
  const [added, timeMs] = [new AddedEntries(cut), Math.max(nowMs, cut.end.timeMs)];
  let refused = 0;
  const add = (feature: object, call: string, args: object, atMs = timeMs): boolean => {
    const isTaken = added.add(feature as Feature, call, args, atMs) === undefined;
    if (!isTaken) refused += 1;
    return isTaken;
  };
  // These keep the cut's time, so that the restore pauses a replaced key like all others.
  const callers = changedCallers(cut, ends).filter(
    (later) =>
      add(staff, 'revokeCaller', later, cut.end.timeMs) &&
      (later.isRevoked || add(staff, 'addCaller', later, cut.end.timeMs)),
  );
  const sanctions = (reverts ? [] : changedSanctions(cut, ends, timeMs)).filter((later) =>
    add(moderation, 'repeat', later),
  );
  const banned = sanctions.filter((each) => each.kind === 'ban' && isInForce(each, timeMs)).map(({ player }) => player);
  const changed = reverts ? [] : changedProofs(cut, { ends, erased, banned, nowMs: timeMs });
  const taken = changed.filter(({ later }) => add(proofs, 'repeat', later));
  const playersWith = (wanted: string): readonly number[] =>
    taken.filter(({ change }) => change === wanted).map(({ later }) => later.player);
  const ended = signOuts.repeat({ ...cut, end: added.entries.at(-1) ?? cut.end }, cutMs, nowMs);
  return {
    entries: [...added.entries, ...ended.entries],
    signedOut: ended.players,
    sanctions,
    passwords: playersWith('password'),
    otherProofs: playersWith('other'),
    callers: callers.map(({ name }) => name),
    refused,
  };
}

function changedCallers(cut: PastLog, ends: readonly PastLog[]): readonly Caller[] {
  const newest = newestRows(
    ends.map((end) => [...rowsIn<Caller>(end, CALLERS)]),
    ({ name }) => name,
  );
  return [...rowsIn<Caller>(cut, CALLERS)].flatMap((former) => {
    const later = newest.get(former.name) ?? former;
    return !former.isRevoked && (later.isRevoked || later.keyNumber !== former.keyNumber) ? later : [];
  });
}

/** Sign-outs name sessions of the lost history, so `later-sign-outs.ts` repeats those. Nodes renew passes and seen versions. */
function changedSanctions(cut: PastLog, ends: readonly PastLog[], nowMs: number): readonly Sanction[] {
  const accounts = ends.map((end) => tableIn(end, 'accounts'));
  // A later timeline may lack a row because its restore has reverted it. So earlier ones count only for lost players.
  const isLostAfter = (at: number, player: number): boolean =>
    accounts.slice(0, at).every((later) => player !== EVERYBODY && !isBagNumber(player) && !later?.get(player));
  const rows = ends.map((end, at) =>
    [...rowsIn<StoredSanction>(end, SANCTIONS)].filter(({ player }) => isLostAfter(at, player)),
  );
  const effectOf = (row: Sanction | undefined): string =>
    row !== undefined && isInForce(row, nowMs)
      ? `${row.untilMs} ${row.reason} ${row.call === MAINTENANCE_ROW ? `${row.atMs} ${row.session}` : ''}`
      : '';
  const before = tableIn<StoredSanction>(cut, SANCTIONS);
  return [...newestRows(rows, ({ about }) => about).values()]
    .filter((row) => row.kind !== 'signed-out' && row.kind !== 'ended' && !isPass(row) && row.call !== SEEN_ROW)
    .filter((later) => effectOf(later) !== effectOf(before?.get(later.about)))
    .sort((a, b) => a.change - b.change);
}

/** `tables` has the newest first. */
function newestRows<Row>(tables: readonly (readonly Row[])[], keyOf: (row: Row) => string): ReadonlyMap<string, Row> {
  return new Map(tables.toReversed().flatMap((rows) => rows.map((row) => [keyOf(row), row])));
}

/** Names the logs that lack some of the world's sanctions, as far as this node can learn. */
export async function logsWithoutSanctions(route: AskingRoute, topology: Topology): Promise<readonly string[]> {
  const home = homeIn(topology, moderation.name);
  if (home === undefined) return [];
  const lacksAny = async (group: number): Promise<boolean> => {
    const known = await askService(route, { group, mode: 'query' }, sanctionsKnown, {});
    // A log rejects the question if a studio's feature has taken its name.
    if (known.kind !== 'done') return known.kind !== 'rejected';
    const next = await askService(route, { group: home, mode: 'query' }, decidedSanctions, { after: known.value.upTo });
    return next.kind === 'done' ? next.value.list.length > 0 : next.kind !== 'rejected';
  };
  const logs = logsOf(topology);
  const lacking = await Promise.all(logs.map(({ number }) => lacksAny(number)));
  return logs.filter((_, at) => lacking[at]).map(({ name }) => name);
}
