// Bans, mutes or holds a player in the logs of one realm, without the hub. So an operator can stop a cheat during a cut.
//
// A gateway answers `SANCTION_IN_REALM` with it. `groups/joining-sanctions.ts` hands such a sanction to `moderation`.
// The realm's shard gets it first, and loses it last. So no other log keeps one that will never join the world's record.
import { done, InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import { LOCATE_PLAYERS } from '../../wire/accounts/travel.ts';
import {
  isCoveredBy,
  ownAbout,
  OWN_SANCTIONS_MAX,
  type RealmSanction,
  realmSanction,
  type RealmSanctioned,
  receiptSession,
} from '../../wire/staff/realm-sanctions.ts';
import { learnSanctions, ONLY_HERE, type Sanction } from '../../wire/staff/sanction-calls.ts';
import { addedRealms, logsOfRealm, type Realms } from './realm-closings.ts';
import { askLog, logsWithout, type ReachOptions } from './sanction-reach.ts';

export async function sanctionInRealm(
  given: { readonly args: unknown; readonly by: string },
  topology: Realms,
  o: ReachOptions,
): Promise<Outcome<RealmSanctioned>> {
  const asked = parsed(given.args);
  if (typeof asked === 'string') return rejected('bad-arguments', asked);
  const { kind, player, forMs, reason } = asked;
  const realm = addedRealms(topology).find(({ name }) => name === asked.realm);
  if (realm === undefined) return rejected('no-such-realm');
  const before = await askLog(ownAbout, { log: realm.shard, args: { player } }, o);
  if (before.kind !== 'done') return before;
  const session = receiptSession(realm.shard, kind);
  const known = before.value.list.filter((each) => each.session === session);
  const former = known.find(({ change }) => change === ONLY_HERE);
  const isLifted = forMs === 0;
  if (former === undefined && !isLifted) {
    if (before.value.count >= OWN_SANCTIONS_MAX) return rejected('too-many-sanctions');
    const homes = await askLog(LOCATE_PLAYERS, { log: realm.shard, args: [player], mode: 'query' }, o);
    if (homes.kind === 'done' && homes.value[0] !== realm.shard) return rejected('no-such-player');
  }
  // Another gateway's clock may be ahead, and an earlier sanction's receipt must not cover this one.
  const nowMs = o.clock.wallMs();
  const atMs = Math.max(nowMs, ...known.map((each) => 1 + (each === former ? each.atMs : Number(each.call))));
  const untilMs = forMs === null ? null : isLifted ? 0 : nowMs + forMs;
  const isLongerKept = !isLifted && !asked.mayShorten && former !== undefined && endOf(former) > endOf({ untilMs });
  const fresh = { kind, player, session, call: given.by, reason, atMs, untilMs, forgottenAtMs: untilMs };
  const sanction = isLongerKept ? former : { ...fresh, change: ONLY_HERE };
  const logs = logsOfRealm(topology, realm);
  const steps = [
    logs.filter(({ number }) => number === realm.shard),
    logs.filter(({ number }) => number !== realm.shard),
  ];
  const [first = [], second = []] = isLifted ? steps.toReversed() : steps;
  const tell = (log: number): Promise<boolean> => tellLog(log, sanction, o);
  const missed = await logsWithout(first, tell, o);
  const unreached =
    missed.length > 0 ? [...missed, ...second.map(({ name }) => name)] : await logsWithout(second, tell, o);
  return done({ untilMs: sanction.untilMs, isLongerKept, unreached });
}

/** A log of the previous release answers the command without a change, so only the query confirms it. */
async function tellLog(log: number, sanction: Sanction, o: ReachOptions): Promise<boolean> {
  const { player, session, atMs, untilMs } = sanction;
  await askLog(learnSanctions, { log, args: { list: [sanction] } }, o);
  const after = await askLog(ownAbout, { log, args: { player } }, o);
  if (after.kind !== 'done') return false;
  const own = after.value.list.find((each) => each.session === session && each.change === ONLY_HERE);
  if (untilMs === 0) return own === undefined;
  return own?.atMs === atMs || after.value.list.some((each) => isCoveredBy(sanction, each));
}

function endOf({ untilMs }: Pick<Sanction, 'untilMs'>): number {
  return untilMs ?? Infinity;
}

function parsed(given: unknown): RealmSanction | string {
  try {
    return realmSanction.parse(given, 'args');
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause.message;
    throw cause;
  }
}
