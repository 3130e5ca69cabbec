// Opens the parts of a gateway that list the world's logs, so that their lists follow the topology.
//
// `region-node.ts` calls it. Staff reach zones by name, but players know only the named regions of their realm.
import { isClosed } from './backup/timeline.ts';
import { RegionCalls, type RegionCallsOptions } from './calls/region-calls.ts';
import type { NodeSetting } from './core/node-role.ts';
import { OutsideCalls, type OutsideCallsOptions } from './outside/outside-calls.ts';
import { RowCalls } from './outside/row-calls.ts';
import { namedRegions, spreadPollMs } from './topology/growth.ts';
import { featuresNow } from './topology/log-rules.ts';
import { Sanctions, type SanctionsOptions } from './gateway/sanctions.ts';
import { isLimitedGateway } from './gateway/gateway-rights.ts';
import { openHomes } from './topology/homes.ts';
import { groupsUsedBy, realmOfNode, regionsServedBy } from './topology/realms.ts';
import { shardsWithBags } from './topology/keepers.ts';
import type { Clock } from '../runtime/ports.ts';
import type { GroupCalls } from './calls/group-calls.ts';
import { Visits } from './gateway/visits.ts';
import { sanctionCalls } from './sanctions/sanction-desk.ts';
import { calendarReach } from './settings/calendar-reach.ts';
import { CALENDAR_REACH } from '../wire/settings/calendar-calls.ts';
import { callsTo } from './placement/calls-to.ts';

export function openRegionCalls(setting: NodeSetting, options: Omit<RegionCallsOptions, 'regions'>): RegionCalls {
  let { topology } = setting;
  const served = () => namedRegions({ regions: regionsServedBy(setting.topology, setting.node) });
  let regions = served();
  return new RegionCalls({
    ...options,
    // Each regional call reads this, so the list is made only once for each topology.
    get regions() {
      if (topology !== setting.topology) [topology, regions] = [setting.topology, served()];
      return regions;
    },
  });
}

export function openSanctions(setting: NodeSetting, options: Omit<SanctionsOptions, 'logs'>): Sanctions {
  const addedRealm = () => {
    const realm = realmOfNode(setting.topology, setting.node);
    return realm?.site === null ? undefined : realm;
  };
  return new Sanctions({
    ...options,
    spread: (everyMs) => spreadPollMs(everyMs, setting.topology),
    get logs() {
      const { topology, node } = setting;
      const realm = addedRealm();
      const groups = groupsUsedBy(topology, node).filter(
        ({ number, site }) => realm === undefined || number === realm.shard || site === realm.site,
      );
      return [...groups, ...regionsServedBy(topology, node)].map(({ number }) => number);
    },
    get realmHome() {
      return addedRealm()?.shard ?? undefined;
    },
  });
}

/** A realm with a home of its own hears of its players there. */
export function openVisits(
  setting: NodeSetting,
  { clock, calls }: { readonly clock: Clock; readonly calls: GroupCalls },
): Visits {
  const home = () => {
    const shard = realmOfNode(setting.topology, setting.node)?.shard ?? undefined;
    return shard === undefined ? calls : callsTo(calls, shard);
  };
  return new Visits({ clock, node: setting.node, calls, home });
}

export function openOutsideCalls(
  setting: NodeSetting,
  options: Omit<OutsideCallsOptions, 'regions' | 'rows' | 'secrets' | 'logger'>,
): OutsideCalls {
  const { secrets, logger, askSupervisor } = setting.ports;
  const rows = new RowCalls({
    get topology() {
      return setting.topology;
    },
    features: () => featuresNow(setting),
    clock: options.clock,
  });
  return new OutsideCalls({
    ...options,
    secrets: isLimitedGateway(setting, setting.node) ? { ...secrets, staff: null } : secrets,
    salts: () => setting.topology.salts,
    shardsWithBags: () => shardsWithBags(setting.topology),
    homes: () => openHomes(setting.topology),
    isFenced: () => isClosed(setting),
    hasMixedCode: () => setting.releases?.isMixed === true,
    sanctionCalls: new Map([
      ...sanctionCalls(setting, options),
      [
        CALENDAR_REACH,
        { isCommand: false, right: CALENDAR_REACH, answer: () => calendarReach(setting.topology, options) },
      ],
    ]),
    logger,
    rows,
    askSupervisor,
    get regions() {
      return setting.topology.regions;
    },
  });
}
