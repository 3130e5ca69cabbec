// A region node: a gateway for players, the region they walk in, copies of regions, the way to the groups.
//
// `node.ts` starts it. It keeps the copies on disk and nothing of its players. Players whose region node is gone
// resume at another one with their token, and repeat calls without an answer under the same command ids.
import type { NodeId, PlayerId } from '../base/id.ts';
import type { Cache } from '../runtime/ports.ts';
import { PLACEMENT_PUSH } from '../wire/topology/placement.ts';
import { STORE } from '../wire/calls/levels.ts';
import { MOVED_PUSH } from '../world/hooks/shown-rows.ts';
import { FOUND_PUSH, NEAR_PUSH } from '../wire/space/nearby.ts';
import { lookMetresOf, looksBack } from '../world/space-rules.ts';
import { hasMaps, needsLayers, needsLevels } from '../world/maps/plots.ts';
import { regionAt } from '../world/space/region-map.ts';
import { worldRankOf } from './backup/backup-id.ts';
import { isClosed } from './backup/timeline.ts';
import { Accounts, type AccountsOptions } from './log-ins/accounts.ts';
import { BrowserLogIns } from './log-ins/browser-log-ins.ts';
import { Appointments, type AppointmentsOptions } from './placement/appointments.ts';
import { CopyChanges } from './placement/copy-changes.ts';
import { callsTo } from './placement/calls-to.ts';
import { Reach } from './calls/reach.ts';
import { MemoryCache } from './cache/memory-cache.ts';
import { Gateway } from './gateway/gateway.ts';
import { openFinder } from './gateway/gateway-finder.ts';
import { MailSender } from './log-ins/mail-sender.ts';
import { mailerOf } from '../world/core/world-setup.ts';
import { Identities } from './log-ins/identities.ts';
import { CatchUps } from './gateway/catch-ups.ts';
import { LiveQueries } from './gateway/live-queries.ts';
import { Profiles } from './gateway/profiles.ts';
import { openOutsideCalls, openRegionCalls, openSanctions, openVisits } from './log-lists.ts';
import { openSurvey } from './gateway/survey.ts';
import { type AskingRoute, GroupCalls } from './calls/group-calls.ts';
import { hearRefusal } from './changes/cluster-join.ts';
import { failedFeatures } from './core/failed-features.ts';
import type { ProbedRegionParts, RegionProbe } from './node-probe.ts';
import type { NodeRole, NodeSetting } from './core/node-role.ts';
import { BatchedSender, notifyPlayers } from './calls/batched-sender.ts';
import { openEvents } from './events/stream-events.ts';
import { type CopiedSpace, RegionCopies } from './regions/region-copies.ts';
import { type Ask, openRoute, type Route, routedLogs } from './calls/route.ts';
import { Sharing } from './space/sharing.ts';
import { claimIn } from './space/newcomer-claims.ts';
import { zonedFeatures } from '../world/zones/zoned-features.ts';
import { KnownShards } from './calls/shard-calls.ts';
import { Spaces, type SpacesOptions } from './space/spaces.ts';
import { commonRegionOf } from './topology/common-region.ts';
import { findRegion, namedRegions } from './topology/growth.ts';
import { Store } from './store/store.ts';
import { featuresNow, openLogIns } from './topology/log-rules.ts';
import { mapsRegionOf } from './topology/maps-region.ts';
import {
  DEFAULT_HOME_AFTER_MS,
  foundationOf,
  regionNodesOf,
  type Topology,
  withLogFeatures,
} from './topology/topology.ts';
import { openTileMover, openZoneBalancer, openZoneRouting } from './zones/open-zones.ts';
import type { ZoneRouting } from './calls/zone-routing.ts';
import { type EngineWatch, watchEngine } from './core/watch-engine.ts';
import { withForwardedCalls } from './outside/forwarded-calls.ts';
import type { OutsideCalls } from './outside/outside-calls.ts';
import { openWebhooks } from './outside/webhooks.ts';
import { isSealed } from './topology/rewind.ts';
import { logInSecrets } from './topology/salts.ts';
import { IssuedKeys } from './outside/issued-keys.ts';
import type { LinkedSetting } from './links/node-links.ts';
import { gatewaysBeside, realmOfNode, regionsServedBy } from './topology/realms.ts';
import { Residence } from './gateway/residence.ts';
import { Travels } from './gateway/travels.ts';
import { placesPlayers, RealmDoor, type RealmDoorOptions } from './gateway/realm-door.ts';

type IsLand = ReturnType<NodeSetting['ports']['loadLand']>;
type FromOutside = Pick<NodeRole, 'call' | 'webhook' | 'logInPages'>;

export function openRegionNode(setting: LinkedSetting, probe: RegionProbe = {}): NodeRole {
  const { clock } = setting.ports;
  const parts = openParts(setting, probe);
  const { route, events, copies, store, spaces, gateway, fromOutside, identities, appointments } = parts;
  setting.reconciler.add(openTileMover(setting, spaces, { route, sets: copies.sets }, probe.whereabouts));
  setting.reconciler.add(openZoneBalancer(setting, spaces, copies.sets, probe));
  probe.opened?.(parts);
  /** Since a supervisor has asked. */
  let sharing: Sharing | undefined;
  const reach = new Reach(route, setting);
  const watches = [watchCache(setting), watchLogIns(setting, gateway), watchIdentities(setting, identities)];
  return {
    ...playedAt(setting, gateway, spaces),
    route,
    start() {
      for (const part of [copies, events, store, spaces, gateway, appointments, reach, ...watches]) part.start();
    },
    received(from, message) {
      // Copies here hand asks on, and get their answers.
      if (message.kind === 'answer' && route.answered(from, message)) return;
      if (message.kind === 'leads') for (const part of [route, gateway.parts.live]) part.led(from, message);
      else if (message.kind === 'news') gateway.parts.live.told(from, message);
      else if (message.kind === 'beat-heard') appointments.heard(from, message);
      else if (message.kind === 'room' || message.kind === 'room-asked') gateway.parts.finder.received(from, message);
      else if (message.kind === 'incarnations') hearRefusal(setting, from, message);
      else if (message.kind === 'space') spaces.received(from, message.region, message.body);
      else if (message.kind !== 'notice') void (store.received(from, message) || copies.received(from, message));
      else if (message.push === PLACEMENT_PUSH) appointments.notify(message.value);
      else notify(message, gateway, sharing);
    },
    linkUp: (node) => [copies, store, appointments].forEach((part) => part.up(node)),
    linkLost: (node) => [copies, store, appointments, route, gateway.parts.live].forEach((part) => part.lost(node)),
    adoptTopology: () => adoptTopology(setting, parts),
    operate: (message) => copies.operated(message),
    isReady: () => reach.isDone && copies.areRestored,
    groupStatuses: () => [],
    audit: (fresh) => copies.auditor.audit(fresh),
    spaceStatuses: () => spaces.status(),
    share: (question) =>
      (sharing ??= new Sharing({ clock, spaces, serves: (player) => gateway.serves(player) })).answer(question),
    maps: (question) => spaces.mapViews(question),
    ...fromOutside,
    copyStatuses: () => copies.statuses(),
    storeStatus: () => store.status(),
    seesMajority: () => appointments.seesMajority,
    placementStatus: () => ({ regions: appointments.regions, nodes: appointments.nodes }),
    handOver: () => appointments.leave().then(() => copies.statuses().every(({ role }) => role !== 'primary')),
    worldEnds: () => appointments.worldEnds(),
    async stop() {
      await appointments.leave();
      for (const part of [appointments, gateway, spaces, events, copies, store, ...watches, route]) part.stop();
    },
  };
}

function adoptTopology(setting: NodeSetting, parts: RegionParts): void {
  const { route, events, copies, store, spaces, gateway, appointments } = parts;
  route.adopt(routedLogs(setting.topology));
  const regions = regionsServedBy(setting.topology, setting.node);
  // This gateway has joined a realm, so its players must go to those of their own.
  if (!spaces.serves(regions)) gateway.reconnectAll();
  for (const part of [copies, events, store]) part.adopt(setting.topology);
  spaces.adopt({ ...setting.topology, regions });
  for (const part of [appointments, gateway]) part.adopt();
  appointments.keepOnly(setting.topology.regions);
  appointments.copiesChanged();
}

interface RegionParts extends ReturnType<typeof openGateway>, ProbedRegionParts {
  readonly events: ReturnType<typeof openEvents>;
}

function openParts(setting: LinkedSetting, probe: RegionProbe): RegionParts {
  const { topology, features, ports } = setting;
  const { clock, logger, peers } = ports;
  const sender = new BatchedSender(clock, peers, setting.links.pushes);
  const route = openRoute(setting, sender, (node) => appointments.isDoubted(node));
  const events = openEvents(setting, route);
  const space = spaceOf(
    () => spaces,
    (place) => isLand(place),
  );
  const copies = new RegionCopies(setting, events.events, probe.copies, probe.copiedSpace?.(space) ?? space);
  const store = new Store(setting, { sender, route, sanctions: () => gateway.parts.sanctions.list }, probe.store);
  const asked = overheard({ ask: (ask) => (ask.group === STORE ? store : route).ask(ask) }, probe);
  const calls = new GroupCalls({ route: asked, logger, topology, features, releases: setting.releases });
  const isLand = groundOf(topology, ports.loadLand());
  const spaces = openSpaces(setting, { sender, isLand, copies }, probe);
  const { gateway, fromOutside, identities } = openGateway(setting, { asked, calls, spaces, store, isLand }, probe);
  gateway.parts.sanctions.onTombstonesChanged = () => store.copy?.advance();
  const appointments = openAppointments(setting, {
    sender,
    calls,
    copies,
    placed: placedFor(setting, { route, spaces, gateway }),
    described(region) {
      copies.described(region);
      setting.reconciler.wake();
    },
  });
  const changes = new CopyChanges(setting, {
    calls: appointments.calls,
    sets: copies.sets,
    placed: (region) => appointments.region(region),
  });
  setting.reconciler.add(changes);
  copies.onChanged = () => appointments.copiesChanged();
  return { route, events, copies, store, spaces, gateway, fromOutside, identities, appointments };
}

function overheard(route: AskingRoute, { answered }: RegionProbe): AskingRoute {
  if (answered === undefined) return route;
  const ask = (asked: Ask): void =>
    route.ask({
      ...asked,
      answer(answer) {
        answered(answer, asked.group);
        asked.answer(answer);
      },
    });
  return { ask };
}

/** What a log tells a player, or all in a region. */
function notify(notice: Parameters<Gateway['notify']>[0], gateway: Gateway, sharing: Sharing | undefined): void {
  gateway.notify(notice);
  gateway.parts.profiles.heard(notice);
  if (notice.push !== MOVED_PUSH && notice.push !== NEAR_PUSH && notice.push !== FOUND_PUSH) sharing?.heard(notice);
}

/** Where players can appear: on the Earth's land, and everywhere on a map of the game's own. */
function groundOf({ regions }: Topology, onEarth: IsLand): IsLand {
  return (place) => regionAt(regions, place)?.ground === 'everywhere' || onEarth(place);
}

/** What copies of regions ask of space. `spaces` are there once the node has started. */
function spaceOf(spaces: () => Spaces, isLand: CopiedSpace['isLand']): CopiedSpace {
  return {
    applied: (region) => spaces().applied(region),
    appliedMove: (region, player, place) => spaces().moved(region, player, place),
    hasArrived: (region, player, move) => spaces().hasArrived(region, player, move),
    ofLog: (region, notices) => spaces().ofLog(region, notices),
    seenAt: (region, player, step) => spaces().seenAt(region, player, step),
    near: (region, place, metres, max) => spaces().near(region, place, metres, max),
    screenOf: (region, viewer, agoMs) => spaces().screenOf(region, viewer, agoMs),
    quitAt: (region, player) => spaces().quitAt(region, player),
    people: (region) => spaces().people(region),
    standing: (region) => spaces().standing(region),
    isOpen: (region) => spaces().residentsOf(region) !== undefined,
    isOverloaded: (region) => spaces().isOverloaded(region),
    isLand,
    thingsNear: (region, place) => spaces().sights.around(region, place),
    takeWays: (region) => spaces().takeWays(region),
  };
}

/** What concerns the players who are linked here. */
function playedAt(
  setting: NodeSetting,
  gateway: Gateway,
  spaces: Spaces,
): Pick<NodeRole, 'players' | 'gatewayStatus' | 'staleLogIns' | 'outcomeCounts' | 'hold' | 'become'> {
  return {
    players: gateway,
    gatewayStatus: () => gateway.status(),
    staleLogIns: () => gateway.parts.accounts.guard.staleLogIns,
    outcomeCounts: () => gateway.outcomes(),
    hold: ({ features, logs }) => gateway.parts.calls.hold(withLogFeatures(setting.topology, logs), features),
    become() {
      gateway.parts.calls.become(setting.topology, featuresNow(setting));
      gateway.callsChanged();
      if (spaces.codeChanged()) gateway.reconnectAll();
    },
  };
}

function openSpaces(
  setting: LinkedSetting,
  {
    sender,
    isLand,
    copies,
  }: { readonly sender: BatchedSender; readonly isLand: IsLand; readonly copies: RegionCopies },
  probe: RegionProbe,
): Spaces {
  const { topology, node: self, ports } = setting;
  const { clock, logger } = ports;
  const options: SpacesOptions = {
    self,
    clock,
    logger,
    sender,
    regions: regionsServedBy(topology, self),
    tiles: topology.tiles,
    lookMetres: () => lookMetresOf(featuresNow(setting)),
    looksBack: () => looksBack(featuresNow(setting)),
    isLand,
    spawnFor: (region, place) => copies.spawnFor(region, place),
    keptAt: (region, player, place) => copies.keptAt(region, player, place),
    returned: (log, player) => copies.returned(log, player),
    lacksRowsOf: (log, player) => copies.lacksRowsOf(log, player),
    claim(log, players, done) {
      const set = copies.sets.get(log);
      return set === undefined ? done(false) : claimIn(set)(players, done);
    },
    hasSight: () => featuresNow(setting).some(({ sight }) => sight !== undefined),
    sightIn: (log) => copies.sightIn(log),
    hasTakenOver: (log) => copies.sets.get(log)?.hasTakenOver === true,
    isServing: (log) => copies.sets.get(log)?.standing.isServing === true,
    progressOf: (log) => copies.sets.get(log),
    timeIn: (log) => copies.sets.get(log)?.timeMs(),
    failed: failedFeatures(setting),
    pose: () => featuresNow(setting).find(({ pose }) => pose !== undefined)?.pose,
    notify: (notices) => notifyPlayers(notices, sender, regionNodesOf(setting.topology)),
    hasMaps: () => hasMaps(featuresNow(setting)),
    needsLayers: () => needsLayers(featuresNow(setting)),
    needsLevels: () => needsLevels(featuresNow(setting)),
    mapLog: (region) => copies.mapLogs.get(region),
    workTimes: ports.machine.workTimes,
    zoneFault: ({ features }) => zonedFeatures(featuresNow(setting), features).faults[0],
    // A single region settles by itself which connection has a player.
    gateways: () => (regionsServedBy(setting.topology, self).length > 1 ? gatewaysBeside(setting.topology, self) : []),
    search: setting.links.search,
    seesQuitters() {
      const features = featuresNow(setting);
      // On a map, the primary itself keeps a player who has quit.
      return features.some(({ looking }) => looking?.seesQuitters) && !hasMaps(features);
    },
  };
  return new Spaces(probe.spaces?.(options, ports.peers) ?? options);
}

function openGateway(
  setting: LinkedSetting,
  o: { asked: AskingRoute; calls: GroupCalls; spaces: Spaces; store: Store; isLand: IsLand },
  probe: RegionProbe,
): {
  readonly gateway: Gateway;
  readonly fromOutside: FromOutside;
  readonly identities: Identities;
} {
  const { asked, calls, isLand, store } = o;
  const { presences, sights, poses, nearPushes } = o.spaces;
  const { node: self, ports } = setting;
  const { logger } = ports;
  const clock = probe.gatewayClock ?? ports.clock;
  const home = homeRegionOf(setting);
  const shards = knownShards(setting, asked);
  const cache = ports.cache ?? new MemoryCache(clock);
  const isHidden = (player: PlayerId): boolean => o.spaces.isHidden(player);
  const profiles = new Profiles({ cache, clock, calls, presences, isHidden, realmNames: setting.links.names });
  const { identities, browser } = openIdentities(setting, cache);
  const accounts = openAccounts(setting, { cache, calls, home, shards, identities });
  const standsIn = (player: PlayerId): string | undefined =>
    probe.standsIn?.(player) ?? (presences.mapsRegion ?? presences.regionOf(player))?.name;
  const zones = openZoneRouting(setting, o.spaces, asked, probe.whereabouts);
  const lately = (player: PlayerId) => presences.latestRegions(player, namedRegions(setting.topology));
  const regional = openRegionCalls(setting, { calls, self, home, zones, lately, standsIn });
  const arrive: Store['arrive'] = (session, welcome) => store.arrive(session, welcome);
  const survey = openSurvey({ cellOf: ports.parcelOf, isLand });
  const visits = openVisits(setting, { clock, calls });
  const watching = openLiveQueries(setting, { calls, regional, presences, survey }, { zones, route: asked });
  const sanctions = openSanctions(setting, { clock, calls });
  const keys = { guard: accounts.guard, issued: new IssuedKeys(setting, asked) };
  const outside = openOutsideCalls(setting, { calls, ...keys, clock, survey, shards, profiles, zones });
  const gateway: Gateway = new Gateway({
    finder: openFinder(setting, () => gateway.links),
    rank: () => worldRankOf(setting.topology),
    isDraining: () =>
      isClosed(setting) || setting.topology.nodes.some(({ id, isDraining }) => id === self && isDraining === true),
    clock,
    logger,
    calls,
    regional,
    accounts,
    shards,
    presences,
    sights,
    poses,
    nearPushes,
    profiles,
    arrive,
    survey,
    ...watching,
    visits,
    subscriptions: setting.links.subscriptions,
    sanctions,
    ...openRealmParts(setting, { route: asked, clock, accounts }),
  });
  return { gateway, identities, fromOutside: servedFromOutside(setting, { calls, outside, browser }) };
}

function servedFromOutside(
  setting: LinkedSetting,
  o: { readonly calls: GroupCalls; readonly outside: OutsideCalls; readonly browser: BrowserLogIns },
): FromOutside {
  return {
    call: withForwardedCalls(setting, (asked) => o.outside.ask(asked)),
    webhook: openWebhooks(setting, o),
    logInPages: (request) => o.browser.answer(request),
  };
}

/** Opens the parts of a gateway that deal with realms. */
export function openRealmParts(
  setting: LinkedSetting,
  o: Omit<RealmDoorOptions, 'residence'>,
): Pick<Gateway['parts'], 'door' | 'residence' | 'travels'> {
  const residence = new Residence(setting, o.route, o.clock);
  const door = new RealmDoor(setting, { ...o, residence });
  return { door, residence, travels: new Travels(setting, { route: o.route, door }) };
}

function knownShards(setting: NodeSetting, route: AskingRoute): KnownShards {
  return new KnownShards({
    route,
    logger: setting.ports.logger,
    isFull: (log) => setting.playerRoom.isShardFull(log),
    get site() {
      return setting.topology.nodes.find(({ id }) => id === setting.node)?.site;
    },
    get topology() {
      return setting.topology;
    },
  });
}

function openLiveQueries(
  setting: NodeSetting,
  { calls, regional, presences, survey }: Pick<Gateway['parts'], 'calls' | 'regional' | 'presences' | 'survey'>,
  { zones, route }: { readonly zones: ZoneRouting; readonly route: AskingRoute },
): Pick<Gateway['parts'], 'live' | 'catchUps'> {
  const { topology, releases } = setting;
  const { clock } = setting.ports;
  const regions = namedRegions(topology);
  const regionFor = (player: PlayerId, name: string | null): number | undefined =>
    regional.hears(player, name ?? undefined);
  const isBetweenRegions = (player: PlayerId): boolean => presences.isBetweenRegions(player);
  const zoneFor: ZoneRouting['firstLog'] = (...words) => zones.firstLog(...words);
  const canTravel = (): boolean => regions.length > 1 && presences.mapsRegion === undefined;
  const hasLevels = (): boolean => presences.needsLevels;
  const live = new LiveQueries({
    clock,
    calls,
    canTravel,
    hasLevels,
    regionFor,
    zoneFor,
    zones,
    isBetweenRegions,
    survey,
  });
  // Copies of the store report no change when a node returns with other code.
  releases?.watch(() => live.codeChanged());
  const world = {
    topology: () => setting.topology,
    realm: () => realmOfNode(setting.topology, setting.node),
    reaches: (node: NodeId) => setting.ports.peers.connected(node),
  };
  return { live, catchUps: new CatchUps({ clock, route, calls, live, regionFor, ...world }) };
}

/** Returns a function that names the region of the gateway's players without a position. A publish may change it. */
function homeRegionOf(setting: NodeSetting): () => string {
  const regions = namedRegions(setting.topology);
  const own = (regions.find(({ copies }) => copies[0] === setting.node) ?? regions[0])?.name ?? '';
  return () => commonRegionOf(setting.topology, featuresNow(setting)) ?? own;
}

function openAccounts(
  setting: NodeSetting,
  parts: Omit<AccountsOptions, 'clock' | 'secrets' | 'rewind' | 'room' | 'mailing' | 'region'> & { home(): string },
): Accounts {
  const { clock, entropy, logger, effects, showMail } = setting.ports;
  const secrets = logInSecrets(setting.ports.secrets, () => setting.topology.salts);
  // A sealed world is a copy, and must not write to the original's players.
  const mailer = () => (isSealed(setting.topology) ? undefined : mailerOf(featuresNow(setting)));
  return new Accounts({
    mailing: { entropy, sender: new MailSender({ clock, logger, effects, showMail, mailer }) },
    ...parts,
    clock,
    secrets,
    rewind: () => setting.topology.rewind,
    room: setting.playerRoom,
    leavesUnplaced: () => placesPlayers(setting.topology),
    // Clients send regional calls there until their player has entered. A publish may bring maps.
    region: () =>
      mapsRegionOf({ topology: setting.topology, features: featuresNow(setting) }, setting.node)?.name ?? parts.home(),
  });
}

/** Log-ins by other services, such as Google or Steam. */
function openIdentities(
  setting: NodeSetting,
  cache: Cache,
): { readonly identities: Identities; readonly browser: BrowserLogIns } {
  const { clock, entropy, issuers, logger } = setting.ports;
  const secrets = logInSecrets(setting.ports.secrets, () => setting.topology.salts);
  const logIns = isSealed(setting.topology) ? () => ({ services: {} }) : openLogIns(setting);
  const browser = new BrowserLogIns({ clock, entropy, secrets, cache, logIns, issuers });
  return {
    browser,
    identities: new Identities({
      clock,
      logger,
      secrets,
      logIns,
      issuers,
      broughtBack: (ticket) => browser.redeem(ticket),
    }),
  };
}

function watchCache({ ports: { cache, clock }, troubles }: NodeSetting): EngineWatch {
  const trouble = (): string | undefined =>
    cache?.trouble && `can't use the cache: ${cache.trouble}. Players are not affected`;
  return watchEngine({ clock, troubles, about: 'cache', trouble });
}

function watchLogIns({ ports: { clock }, troubles }: NodeSetting, { parts }: Gateway): EngineWatch {
  return watchEngine({
    clock,
    troubles,
    about: 'log-ins',
    trouble: () => parts.accounts.trouble() ?? parts.door.trouble(),
  });
}

function watchIdentities({ ports: { clock }, troubles }: NodeSetting, identities: Identities): EngineWatch {
  return watchEngine({
    clock,
    troubles,
    about: 'log-in services',
    notify: () => identities.renew(),
    trouble: () => identities.trouble(),
  });
}

/** The node's side of placement: its copies, the way to the witnesses and to `placement`. */
function openAppointments(
  setting: NodeSetting,
  o: { readonly calls: GroupCalls; readonly copies: RegionCopies } & Pick<
    AppointmentsOptions,
    'sender' | 'placed' | 'described'
  >,
): Appointments {
  const {
    topology,
    node: self,
    ports: { clock, logger, peers },
  } = setting;
  return new Appointments({
    ...o,
    self,
    clock,
    logger,
    get witnesses() {
      return foundationOf(setting.topology).witnesses;
    },
    get copies() {
      return [...o.copies.sets.values()];
    },
    groups: { topology: () => setting.topology, callsTo: (group) => callsTo(o.calls, group) },
    isLinked: (node) => peers.connected(node),
    homeAfterMs: topology.homeAfterMs ?? DEFAULT_HOME_AFTER_MS,
  });
}

/** Who has to know that a region has another primary, or is being sought one. */
function placedFor(
  setting: NodeSetting,
  o: { readonly route: Route; readonly spaces: Spaces; readonly gateway: Gateway },
): AppointmentsOptions['placed'] {
  return ({ number, primary, epoch, fence, appointments }) => {
    o.route.appointed(number, primary, epoch);
    o.spaces.appointed(number, primary);
    o.gateway.parts.live.led(primary, { group: number });
    const name = findRegion(setting.topology, number)?.name;
    if (fence !== null || name === undefined) return;
    o.gateway.regionAppointed({ name, appointments });
  };
}
