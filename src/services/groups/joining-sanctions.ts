// Hands the bans, mutes and holds that a realm has imposed by itself to `moderation`, as soon as that answers.
//
// The reconciler of the leader of each realm's shard runs it. The log keeps such a sanction until it has learned the
// receipt, so a new leader repeats the work.
import type { LogsSanctions } from '../../system/sanctions.ts';
import { encodeWith } from '../../wire/schema.ts';
import { adoptSanction } from '../../wire/staff/realm-sanctions.ts';
import { MODERATION, type Sanction, SANCTIONS, SANCTIONS_AT_ONCE } from '../../wire/staff/sanction-calls.ts';
import { recordCall, STAFF, type WantedCall } from '../../wire/staff/staff-calls.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import { homeIn } from '../topology/surroundings.ts';
import type { HeldGroups } from './held-groups.ts';

const RECORD = { name: `${STAFF}.record`, shape: recordCall };

export function joiningSanctions(setting: NodeSetting, held: HeldGroups, route: AskingRoute): TaskSource {
  const taskOf = (realm: string, shard: number, group: number): Task => {
    const about = `own sanctions of ${realm}`;
    const isLed = held.groups.get(shard)?.status().role === 'leader';
    const part = held.partsOf(shard).find(({ feature }) => feature.name === SANCTIONS && !isOwnFeature(feature));
    const own = isLed ? ((part?.state as LogsSanctions | undefined)?.own() ?? []) : [];
    if (own.length === 0) return { about, isIdle: true };
    const adopt = async (sanction: Sanction): Promise<void> => {
      const where = { group, mode: 'command' } as const;
      const { kind } = await askService(route, where, RECORD, staffCallOf(realm, sanction, group));
      // The log of staff calls may refuse, or make a call only once. Neither must keep the sanction from joining.
      if (kind === 'done' || kind === 'rejected') await askService(route, where, adoptSanction, { realm, sanction });
    };
    return {
      about,
      step: () => Promise.all(own.slice(0, SANCTIONS_AT_ONCE).map(adopt)),
      waiting: `${realm} has sanctions that the other realms lack. They apply everywhere once it reaches the accounts`,
    };
  };
  return {
    tasks() {
      const { topology } = setting;
      const group = homeIn(topology, MODERATION);
      return (topology.realms ?? []).flatMap(({ name, site, shard }) =>
        group === undefined || site === null || shard === null || !held.groups.has(shard)
          ? []
          : taskOf(name, shard, group),
      );
    },
  };
}

/** `world audit staff` lists the sanction by this call. */
function staffCallOf(realm: string, sanction: Sanction, log: number): WantedCall {
  const { kind, player, session, call: by, reason: why, atMs, untilMs } = sanction;
  return {
    ...{ key: `$realm/${session}/${player}/${atMs}`, by, keyNumber: 0, role: 'operator', why, needsSecond: false },
    ...{ log, call: adoptSanction.name, args: encodeWith(adoptSanction.shape.args, { realm, sanction }) },
    ...{ shownArgs: JSON.stringify({ realm, kind, player, atMs, untilMs }), players: [player], gold: 0, items: 0 },
  };
}
