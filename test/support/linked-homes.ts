// The state machines of an economy with homes, and of one region. A test decides when each letter arrives.
import assert from 'node:assert/strict';
import { worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { TIME_ENTRY } from '../../src/runtime/applied-state.ts';
import { shardsOf, withShards } from '../../src/services/topology/shards.ts';
import { featuresNamed, surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { decodeReply, serviceCommand } from '../../src/wire/calls/command.ts';
import { isDeferred, LATE_PUSH } from '../../src/wire/economy/journeys.ts';
import {
  changeRules,
  type FeatureRegistry,
  JOIN,
  onlyThese,
  RULES_CHANGE,
  versionOfFeature,
} from '../../src/world/core/feature-versions.ts';
import { wantedOf } from '../../src/world/built-in/joined-features.ts';
import { createVersionedMachine, type VersionedMachine } from '../../src/world/group-machine.ts';
import { homeFeatures } from '../../src/world/homes/home-features.ts';
import { homesFeature } from '../../src/world/homes/homes-feature.ts';
import { AskedGroup } from './asked-group.ts';
import { LogLinks } from './log-links.ts';
import type { AppliedEntry } from '../../src/protocols/state-machine.ts';
import type { Fault } from '../../src/world/core/entry-work.ts';
import type { Feature, Surroundings } from '../../src/world/core/feature.ts';
import type { Fact } from '../../src/wire/staff/audit-log.ts';
import { routesFeature } from '../../src/world/homes/routes-feature.ts';
import { isOwnFeature } from '../../src/world/core/stock-mark.ts';
import { LEARN_REALMS, type RealmPlan, REALMS } from '../../src/wire/topology/realms.ts';
import { REVISE } from '../../src/world/core/revision.ts';
import { nearbyShards } from '../../src/services/topology/homes.ts';

const ROUNDS_MAX = 2_000;

// oxlint-disable-next-line typescript/no-explicit-any -- tests read answers and states of any feature
export type Loose = any;

/** Calls `onEntry` after each entry, and can show the states of its features. */
export class WatchedLog extends AskedGroup {
  readonly number: number;
  readonly here: Surroundings;
  readonly current: { versioned: VersionedMachine };
  readonly entries: AppliedEntry[] = [];
  /** Holds the rows that the log has told the archive of. */
  readonly facts: Fact[];
  readonly #codes: Map<string, readonly Feature[]>;
  onEntry: ((command: Uint8Array) => void) | undefined;

  constructor(features: readonly Feature[], here: Surroundings, faults: Fault[]) {
    const current = {} as WatchedLog['current'];
    const [codes, facts] = [new Map([['', features]]), new Array<Fact>()];
    const find: FeatureRegistry['find'] = (version) => onlyThese(codes.get(version.code) ?? []).find(version);
    const machineOf = () => {
      current.versioned = createVersionedMachine(
        { ...onlyThese(features), find },
        here,
        (fault) => faults.push(fault),
        (line) => facts.push(...(line.facts ?? [])),
      );
      return current.versioned.machine;
    };
    super(features, here, machineOf);
    [this.number, this.here, this.current] = [here.number, here, current];
    [this.#codes, this.facts] = [codes, facts];
  }

  /** Changes the studio's features. Returns the sentence of a refusal. */
  publish(features: readonly Feature[], code: string) {
    this.#codes.set(code, features);
    const wanted = features.map((each) => versionOfFeature(each, isOwnFeature(each) ? code : ''));
    const formerly = new Set(features.flatMap((each) => each.formerly ?? []));
    const to = wantedOf(wanted, formerly, this.current.versioned.featureVersions());
    const reply = decodeReply(this.apply(serviceCommand({ name: RULES_CHANGE, shape: changeRules }, to)));
    return reply.kind === 'rejected' ? reply.detail : undefined;
  }

  stateOf(name: string): Loose {
    return this.current.versioned.parts().find(({ feature }) => feature.name === name)?.state;
  }

  override query(player: number, call: string, args: unknown = null): Loose {
    return super.query(player, call, args);
  }

  override apply(command: Uint8Array) {
    const reply = super.apply(command);
    this.entries.push({ index: this.index, timeMs: this.timeMs, command });
    this.onEntry?.(command);
    return reply;
  }

  replaysAlike() {
    const { machine } = createVersionedMachine(onlyThese(this.features), this.here);
    for (const entry of this.entries) machine.apply(entry);
    return Buffer.compare(machine.snapshot(), this.machine.snapshot()) === 0;
  }

  /** Appends an entry if work is due, as a leader does. Returns whether it did. */
  tick() {
    const isDue = (this.machine.dueMs?.(this.timeMs) ?? Infinity) <= this.timeMs;
    if (isDue) this.apply(TIME_ENTRY);
    return isDue;
  }
}

export class LinkedHomes extends LogLinks {
  readonly shards: [WatchedLog, WatchedLog, WatchedLog, ...WatchedLog[]];
  /** New players get their homes in these shards. */
  readonly nearby: readonly WatchedLog[];
  readonly hub: WatchedLog;
  readonly region: WatchedLog;
  readonly faults: Fault[];
  /** Holds all pushes, in the order in which the logs have decided them. */
  pushes: { player: number; push: string; value: Loose; log: WatchedLog }[] = [];
  /** These logs neither send nor take anything. */
  stopped = new Set();
  /** Names the log that each player's session asks. */
  routes = new Map();
  #replies = new Map();
  #numbers = new Map();

  /** With `isRealm`, the region and the second shard form a realm. */
  constructor(own: readonly Feature[], count = 3, { isOlder = false, isRealm = false } = {}) {
    const [all, faults] = [worldFeatures(own), new Array<Fault>()];
    const topology = withShards(withAllFeatures(seedTopology({ world: 'homes' }), own), count);
    const numbers = shardsOf(topology).map(({ number }) => number);
    const named = (log?: { features: readonly string[] }) => featuresNamed(log?.features ?? [], all);
    const inHub = named(topology.groups.find(({ number }) => number === numbers[0]));
    const realm = { name: 'asia', region: topology.regions[0]?.number ?? 0, shard: numbers[1] ?? 0 };
    const realmOf = (log: number) => isRealm && (log === realm.region || log === realm.shard) && { realm };
    const open = (features: readonly Feature[], number = 0) =>
      new WatchedLog(features, { ...surroundingsOf(topology, number), ...realmOf(number) }, faults);
    // One log has no homes.
    const joined = count > 1 ? [homesFeature] : [];
    const shards = numbers.map((log, at) => open([...(at === 0 ? inHub : homeFeatures(inHub)), ...joined], log));
    const region = open([...named(topology.regions[0]), routesFeature], topology.regions[0]?.number);
    super(new Map([...shards, region].map((log) => [log.number, log])));
    this.shards = shards as LinkedHomes['shards'];
    [this.hub, this.region, this.faults] = [this.shards[0], region, faults];
    const nearby = nearbyShards(topology, undefined);
    this.nearby = shards.filter(({ number }) => nearby.includes(number));
    for (const log of [...shards, region]) log.onEntry = () => this.#hear(log);
    for (const log of count > 1 ? shards : []) {
      if (!isOlder) log.serve('$homes.begin', null);
      log.serve('$homes.learn', nearby);
    }
  }

  override get logs() {
    return super.logs as readonly WatchedLog[];
  }

  /** Lets the region send to homes. Until then it sends everything to the hub. */
  teachRoutes(shards: readonly WatchedLog[] = this.nearby) {
    this.region.serve(
      '$routes.learn',
      shards.map(({ number }) => number),
    );
    return this;
  }

  /** Makes each further shard the home of a realm on its own site. Its players then pledge, and rarely lend. */
  spreadOverRealms() {
    const plans = this.shards.map(({ number }, at): RealmPlan => {
      const own = { name: `r${at}`, region: this.region.number + 50 + at, site: at === 0 ? null : `r${at}` };
      const same = { state: 'open', into: null, acceptsLoss: false, playersMax: 10, edition: 1 } as const;
      return { ...own, ...same, shard: at === 0 ? null : number };
    });
    for (const log of this.shards) {
      log.apply(REVISE);
      log.apply(serviceCommand(JOIN, REALMS));
      log.apply(serviceCommand(LEARN_REALMS, plans));
    }
    return this;
  }

  /** Gives some shards other code, the hub first. Returns the first refusal, and stops there. */
  publish(own: readonly Feature[], code: string, shards: readonly WatchedLog[] = this.shards) {
    const hub = withAllFeatures(seedTopology({ world: 'homes' }), own).groups.find(
      ({ number }) => number === this.hub.number,
    );
    const inHub = featuresNamed(hub?.features ?? [], worldFeatures(own));
    return shards
      .values()
      .map((log) => log.publish(log === this.hub ? inHub : homeFeatures(inHub), code))
      .find(Boolean);
  }

  /** Gives a new player a home, and opens their holdings. */
  enter(player: number, home = this.nearby[player % this.nearby.length] as WatchedLog) {
    if (this.shards.length > 1) this.hub.serve('shards.settle', { player, among: [home.number] });
    this.routes.set(player, home);
    return this.play(player, 'holdings.open');
  }

  /** Asks, and lets no letter arrive. The result returns the answer once there is one. */
  ask(player: number, call: string, args: unknown = null, log: WatchedLog = this.routes.get(player)): () => Loose {
    const number = (this.#numbers.get(player) ?? 0) + 1;
    this.#numbers.set(player, number);
    const knower = log === this.region ? log : this.hub;
    const head = { number, answeredBelow: Math.max(1, number - 200) };
    const reply = log.apply(log.command(player, call, knower.argsOf(call, args), head));
    const key = `${1_000 + player}.${number}`;
    if (!isDeferred(decodeReply(reply))) this.#replies.set(key, reply);
    return () => (this.#replies.has(key) ? knower.answer(call, this.#replies.get(key)) : undefined);
  }

  play(player: number, call: string, args: unknown = null, log?: WatchedLog) {
    const answer = this.ask(player, call, args, log);
    this.settle();
    return answer();
  }

  /** Lets letters arrive and due work run, until nothing is left to do at this time. */
  override settle() {
    const running = this.logs.filter((log) => !this.stopped.has(log));
    const entries = () => running.reduce((sum, { index }) => sum + index, 0);
    for (let round = 0, before = -1; before !== entries(); round++) {
      assert.ok(round < ROUNDS_MAX, 'the logs never come to rest');
      before = entries();
      for (const from of running) {
        from.tick();
        const { outboxes } = from.stateOf('events');
        for (const { number: to } of running)
          if (outboxes.hasUnsent((log: number) => (log === to ? 0 : Infinity))) this.send(from.number, to);
      }
    }
  }

  pass(ms: number) {
    for (let left = ms; left > 0; left -= 500) {
      this.wait(Math.min(500, left));
      this.settle();
    }
  }

  /** Returns the one log that has a player's goods. */
  holderOf(player: number) {
    const holders = this.shards.filter((log) => log.stateOf('holdings').holder(player) !== undefined);
    assert.equal(holders.length, 1, `one log has player ${player}`);
    return holders[0] as WatchedLog;
  }

  goodsOf(player: number) {
    return this.holderOf(player).query(player, 'holdings.mine').value;
  }

  #hear(log: WatchedLog) {
    for (const { player, push, value } of log.notices as LinkedHomes['pushes']) {
      if (push !== LATE_PUSH) this.pushes.push({ player, push, value, log });
      else this.#replies.set(`${value.session}.${value.number}`, value.reply);
    }
  }
}
