// Destroys a realm's site in a drawn world, restores it, and says which answers may no longer hold.
import assert from 'node:assert/strict';
import { LOST_PLAY_MS_MAX } from '../../../src/sim/realms/loss-checks.ts';
import { SiteLoss } from '../../../src/sim/realms/site-loss.ts';
import { LOCAL_CALLS } from './actions.ts';
import { MARGIN_MS } from './fates.ts';
import type { Life } from './life.ts';
import type { NotedCall, Players } from './players.ts';

/** After ten seconds, the other shards count the lost one as away. */
const OUTAGES_MS = [1_000, 3_000, 12_000];

export interface LostSite {
  readonly realm: string;
  readonly hasHub: boolean;
  /** The site has lost its play between these times. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** The world has held these players' goods, because a trade of theirs was half done. */
  readonly held: Set<number>;
}

export async function loseSite(life: Life): Promise<LostSite> {
  const { game, setting } = life;
  const { name, site } = life.pickRealm();
  const bootMs = [1, 2, 3].map(() => setting.random.pick([1, 500, 2_000]) ?? 1);
  const plan = { realm: name, atMs: 1, forMs: setting.random.pick(OUTAGES_MS) ?? 0, bootMs };
  const [loss, untilMs] = [new SiteLoss(game, plan, () => {}), life.nowMs + plan.atMs];
  await loss.happen([]);
  assert.ok(untilMs - loss.momentMs <= LOST_PLAY_MS_MAX, `${name} has lost ${untilMs - loss.momentMs} ms of play`);
  return { realm: name, hasHub: site === null, fromMs: loss.momentMs, untilMs, held: new Set() };
}

/** A call stays as it was answered, unless the lost site may have decided it in its last moments. */
export function doubtAnswers(calls: readonly NotedCall[], { realm, hasHub, fromMs, untilMs }: LostSite): void {
  const late = calls.filter(({ beganMs, endedMs }) => endedMs >= fromMs - MARGIN_MS && beganMs <= untilMs);
  const visitors = new Set(late.flatMap((call) => (call.realm === realm || call.way?.to === realm ? call.player : [])));
  for (const call of late) {
    if (!visitors.has(call.player) && (!hasHub || LOCAL_CALLS.includes(call.action.call))) continue;
    call.mayBeLost = true;
    if (call.outcome.kind === 'done') call.outcome = { kind: 'uncertain' };
  }
}

/** A hold covers all characters of an account, and one release ends it for them all. */
export async function releaseHeld({ desk }: Life, { everybody }: Players, { held }: LostSite): Promise<void> {
  for (const { name, player } of everybody) {
    if ((await desk.ask('moderation.release', { player })).kind !== 'done') continue;
    for (const hero of everybody) if (hero.name === name) held.add(hero.player);
  }
}
