// Runs a feature's `.changed` rules for each player whose mirrored rows or status have changed.
//
// `world()` adds one such feature for each followed part, in the log of the rules.
// 1. It compares states, and keeps no queue. So the rules may skip a value, but always get the last one.
// 2. The rules' changes and the note that they have run are one step. So a failover neither loses nor repeats a run.
// 3. With shards, only the hub has this feature. Its guard fetches the slots that the rules need.
import { InvalidInputError } from '../../base/errors.ts';
import { noteCall } from '../../base/rule-call.ts';
import { describedVersion } from '../../world/core/feature-versions.ts';
import type { EntryContext, Feature } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { holdsMaps } from '../../world/maps/plots.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { withPlayer } from '../../world/visits/region-visits.ts';
import { ofTables } from '../../world/tables/of-tables.ts';
import { ABSENT_MS } from '../../world/division/zone-guard.ts';
import type { FollowedRule, RuleOptions } from '../core/entry.ts';
import { UNPAID_MS, WAITS_FOR_ROWS, waitingRunOf } from '../core/unpaid-waits.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Described, optionsOf } from '../core/described.ts';
import { playersPlan } from '../mirrors/copies.ts';
import { mirroredIn } from '../mirrors/mirror-source.ts';
import { type ChangedRun, isPerRealm } from '../core/plan.ts';
import { playerStatus } from '../players/player-status.ts';
import { type Feed, mirrorFeed, statusFeed } from './feed.ts';
import { SeenValues, SeenZoning } from './seen-values.ts';
import { sendChange } from './changed-in-realm.ts';

// Logs replay by these figures, so they must stay.
const PLAYERS_PER_ENTRY_MAX = 256;
/** A player whose rule rejects or throws waits this long, as a timer's row does. */
const AGAIN_MS = 60_000;

interface Rules {
  readonly feature: string;
  readonly runs: readonly ChangedRun[];
  readonly options: RuleOptions;
}

/** Throws `InvalidInputError` if a rule names a part that it can't follow. */
export function changedFeatures(o: Described): readonly Feature[] {
  const byFeed = Map.groupBy(o.plan.changed ?? [], ({ part }) => feedOf(o, part).name);
  return Array.from(byFeed.values(), (runs) => {
    const { part } = runs[0] as ChangedRun;
    const options = { ...optionsOf(o, `${o.name} changed ${part}`), staysHere: true } as const;
    return changedFeature(o, feedOf(o, part), { feature: o.name, runs, options }) as Feature;
  });
}

function feedOf({ name, plan, names }: Described, followed: string): Feed {
  const part = Object.hasOwn(plan.parts, followed) ? plan.parts[followed] : undefined;
  if (part === playerStatus) return statusFeed;
  const [source] = part === undefined ? [] : mirroredIn({ part });
  if (source !== undefined) return mirrorFeed(source.senderIn(names, name).name);
  throw new InvalidInputError(
    `"${name}" can't follow "${followed}" with .changed: name one of its parts that is a mirror or playerStatus`,
  );
}

function changedFeature({ name: owner, plan }: Described, feed: Feed, rules: Rules): Feature<SeenValues> {
  const nameFor = (feature: string): string => `$changed-${describedVersion(`${feature} ${feed.name}`).toString(36)}`;
  const name = nameFor(owner);
  // The feed's own feature takes the facts of the shared undo log.
  const { create, save, slices, load, undoLog } = ofTables(
    (needed) => new SeenValues(feed.open(needed.get(feed.of)), needed.get(owner) as FeatureState),
  );
  // Each zone has all statuses, so only the region's own log follows them.
  const runsIn = ({ here }: EntryContext): boolean =>
    feed.isZoned || (here.zoneOf === undefined && (plan.maps === undefined || holdsMaps(here)));
  return vouched<Feature<SeenValues>>({
    name,
    ...(plan.formerly === undefined ? {} : { formerly: nameFor(plan.formerly) }),
    promise: plan.guarantee,
    version: 1,
    needs: [feed.of, owner],
    ...(plan.guarantee === 'regional' ? { isCache: true, zoning: new SeenZoning(name, feed) } : {}),
    commands: {},
    queries: {},
    create,
    save,
    slices,
    load,
    undoLog,
    tables: ({ tables }) => tables,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(state, nowMs, _tell, _here, context) {
      if (context === undefined) return;
      for (const player of state.readOn()) if (runsIn(context)) state.compare(player, nowMs);
      for (const { player } of state.players.inOrder('dueMs', { below: nowMs + 1, max: PLAYERS_PER_ENTRY_MAX }))
        runFor(state, rules, { ...context, player });
    },
    ...(feed.isZoned ? { after: compareChanged } : {}),
    due: ({ dueMs }) => dueMs,
    [isIdle]: () => true,
  });
}

function compareChanged(state: SeenValues, { nowMs }: EntryContext): void {
  for (const { table, key } of state.undoLog.changed(true))
    if (table === playersPlan.name) state.compare(key as number, nowMs);
}

type PlayersEntry = EntryContext & { readonly player: number };

function runFor(state: SeenValues, rules: Rules, entry: PlayersEntry): void {
  const { player, nowMs } = entry;
  if (!state.isOutdated(player, nowMs)) return state.settle(player, nowMs);
  const guard = state.owner.call.guard?.follow(entry, true);
  const run = (): boolean => tryRules(state, rules, entry, guard);
  const hasRun = guard === undefined ? run() : withPlayer(rules.options.at, player, entry, run);
  if (!hasRun) state.players.update(player, { dueMs: nowMs + ABSENT_MS });
}

/** Returns `false` if another zone has a player whom the rules need. The caller then undoes them. */
function tryRules(
  state: SeenValues,
  { feature, runs, options }: Rules,
  entry: PlayersEntry,
  guard?: FollowedRule,
): boolean {
  const within = nestedContextOf(entry);
  const takeBack = within.mark();
  const runOther = waitingRunOf(state.owner);
  let [isDone, againMs] = [false, AGAIN_MS];
  noteCall(options.at, entry.player);
  try {
    isDone = isPerRealm(runs[0]?.run)
      ? sendChange(feature, entry.player, entry)
      : runs.every(({ run }) => {
          const decision = runOther(entry, options, (given) => run(given));
          if (decision === WAITS_FOR_ROWS) againMs = UNPAID_MS;
          return decision.kind === 'done';
        });
  } catch (cause) {
    takeBack();
    if (guard?.wasAbsent() === true) return false;
    within.failed(options.at, cause, entry.nowMs + AGAIN_MS);
  }
  if (guard?.wasAbsent() === true) return false;
  if (isDone) state.settle(entry.player, entry.nowMs);
  else {
    takeBack();
    state.players.update(entry.player, { dueMs: entry.nowMs + againMs });
  }
  return true;
}
