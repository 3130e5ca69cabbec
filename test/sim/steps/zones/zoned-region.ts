// A region's log, its two zones and one group, as real state machines whose entries and events the caller moves by hand.
//
// `zone-play.ts` and the tests of zones use it. Each log has a primary that applies entries at once, and a copy that has
// only the committed ones. A failover drops the rest. Only committed events leave a log.
import { isEqual } from '../../../../src/base/bytes.ts';
import { invariant } from '../../../../src/base/errors.ts';
import type { AppliedEntry, Notice } from '../../../../src/protocols/state-machine.ts';
import type { Shape } from '../../../../src/wire/calls/call-shape.ts';
import {
  decodeReply,
  encodeCommand,
  encodeQuery,
  OF_A_SERVICE,
  type Reply,
} from '../../../../src/wire/calls/command.ts';
import { deliverEvents, type EventBatch, pendingEvents, trimEvents } from '../../../../src/wire/events/events.ts';
import { decodeWith, encodeWith } from '../../../../src/wire/schema.ts';
import { ZONES } from '../../../../src/wire/zones/zones.ts';
import { NEW_SECRET, newSecret } from '../../../../src/world/core/chance.ts';
import {
  changeRules,
  onlyThese,
  RULES_CHANGE,
  versionOfFeature,
  joinRules,
  RULES_JOIN,
} from '../../../../src/world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../../../../src/world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../../../src/world/group-machine.ts';
import { REVISION } from '../../../../src/world/core/revision.ts';
import { zonedFeatures } from '../../../../src/world/zones/zoned-features.ts';

export const [GROUP, REGION, EAST, WEST] = [2, 101, 102, 103] as const;
export const START_MS = 1_800_000_000_000;

/** A reply with its value decoded. */
export type Said = Extract<Reply, { kind: 'rejected' }> | { kind: 'done'; order: number; value: unknown };

/** Hears of an entry's reply once the entry is committed. */
type Hearer = (said: Said) => void;

export class TailedLog {
  readonly number: number;
  readonly primary: VersionedMachine;
  readonly copy: VersionedMachine;
  /** Its clock is this far ahead of the world's. */
  skewMs = 0;
  index = 0;
  committed = 0;
  /** Of the last entry. */
  notices: readonly Notice[] = [];
  readonly #world: ZonedRegion;
  #tail: { readonly entry: AppliedEntry; readonly reply: Uint8Array; readonly heard: () => void }[] = [];
  /** It's `undefined` after each change of the log. */
  #pending: readonly EventBatch[] | undefined;
  #lastMs = 0;

  constructor(world: ZonedRegion, here: Surroundings, features: readonly Feature[]) {
    this.number = here.number;
    this.#world = world;
    const find = ({ name, version }: Pick<Feature, 'name' | 'version'>): Feature | undefined =>
      world.code.find((each) => each.name === name && each.version === version);
    const rules = { founding: onlyThese(features).founding, find, foundingRevision: world.revision };
    this.primary = createVersionedMachine(rules, here, ({ at, cause }) => world.faults.push(`${at}: ${String(cause)}`));
    this.copy = createVersionedMachine(rules, here);
  }

  get nowMs(): number {
    return Math.max(this.#lastMs, this.#world.nowMs + this.skewMs);
  }

  get isDue(): boolean {
    return (this.primary.machine.dueMs?.(this.#lastMs) ?? Infinity) <= this.nowMs;
  }

  /** Appends a command. `session` has the caller; without it, a service calls. */
  append(call: string, args: unknown, session: object = {}, heard?: Hearer): Said {
    const shape = this.#shapeOf(call, 'commands');
    const command = encodeCommand({ ...OF_A_SERVICE, ...session, call, args: encodeWith(shape.args, args) });
    this.#lastMs = this.nowMs;
    const entry = { index: ++this.index, timeMs: this.#lastMs, command };
    const { reply, notices } = this.primary.machine.apply(entry);
    const said = saidBy(shape, reply);
    this.notices = notices;
    this.#pending = undefined;
    this.#tail.push({ entry, reply, heard: () => heard?.(said) });
    return said;
  }

  /** Appends an entry that only brings the time. */
  tick(): void {
    this.append('events.trim', { to: this.number, upTo: 0 });
  }

  query(call: string, args: unknown = null, player: number = 0): Said {
    const shape = this.#shapeOf(call, 'queries');
    const request = encodeQuery({ player, call, args: encodeWith(shape.args, args) });
    return saidBy(shape, this.primary.machine.query(request, this.index, this.nowMs));
  }

  commit(count: number = Infinity): void {
    for (const { entry, reply, heard } of this.#tail.splice(0, count)) {
      // A failover overwrites the primary's state, so a comparison of the last states would miss this difference.
      if (!isEqual(this.copy.machine.apply(entry).reply, reply))
        this.#world.faults.push(`that a copy of log ${this.number} answers entry ${entry.index} in another way`);
      this.committed = entry.index;
      this.#pending = undefined;
      heard();
    }
  }

  /** The copy becomes primary, and the entries that it lacks are lost. */
  failOver(): void {
    this.#tail = [];
    this.#pending = undefined;
    this.index = this.committed;
    this.primary.machine.restore(this.copy.machine.snapshot());
  }

  restore(snapshot: Uint8Array): void {
    this.copy.machine.restore(snapshot);
    this.failOver();
  }

  get agrees(): boolean {
    return isEqual(this.primary.machine.snapshot(), this.copy.machine.snapshot());
  }

  get pending(): readonly EventBatch[] {
    if (this.#pending !== undefined) return this.#pending;
    const said = this.query('events.pending', { committed: this.committed, busy: [], taken: [] });
    this.#pending = said.kind === 'done' ? (said.value as readonly EventBatch[]) : [];
    return this.#pending;
  }

  /** Returns the primary's rows of a table, such as `field.beasts`. */
  rows<Row = Readonly<Record<string, number>>>(table: string): readonly Row[] {
    const part = this.primary.parts().find(({ feature }) => table.startsWith(`${feature.name}.`));
    return [...(part?.feature.tables?.(part.state).find(({ name }) => name === table) ?? [])] as Row[];
  }

  #shapeOf(call: string, kind: 'commands' | 'queries'): Shape<unknown, unknown> {
    const known = this.#world.shapes.get(call);
    if (known !== undefined) return known;
    const [feature, name = ''] = call.split('.');
    const shape = this.primary.parts().find((part) => part.feature.name === feature)?.feature[kind][name];
    invariant(shape !== undefined, `the log has the call ${call}`);
    return shape;
  }
}

function saidBy({ value }: Shape<unknown, unknown>, bytes: Uint8Array): Said {
  const reply = decodeReply(bytes);
  return reply.kind === 'done' ? { ...reply, value: decodeWith(value, reply.value) } : reply;
}

export class ZonedRegion {
  nowMs: number = START_MS;
  /** What the logs have reported. */
  readonly faults: string[] = [];
  /** All features that a log may run. `publish` adds to them. */
  readonly code: Feature[];
  /** The calls that need no search among a log's features. */
  readonly shapes = new Map<string, Shape<unknown, unknown>>([
    [RULES_JOIN, joinRules],
    [NEW_SECRET, newSecret],
    [RULES_CHANGE, changeRules],
    ['events.pending', pendingEvents],
    ['events.deliver', deliverEvents],
    ['events.trim', trimEvents],
  ]);
  readonly group: TailedLog;
  readonly region: TailedLog;
  /** The region's own log, and its two zones. */
  readonly logs: readonly TailedLog[];

  /** The logs begin with this revision. */
  readonly revision: number;

  constructor(features: readonly Feature[], revision: number = REVISION) {
    this.revision = revision;
    this.code = [...features];
    const shared = features.filter(({ promise }) => promise === 'linearizable');
    const regional = features.filter(({ promise }) => promise === 'regional');
    const homeOf = (name: string): number | undefined =>
      shared.some((each) => each.name === name) ? GROUP : undefined;
    const here = { name: 'eu', otherRegions: [], homeOf, regionNamed: () => REGION, holds: () => true };
    this.group = new TailedLog(this, { number: GROUP, name: 'economy', otherRegions: [REGION], homeOf }, shared);
    this.region = new TailedLog(this, { ...here, number: REGION }, regional);
    const zoned = zonedFeatures(regional).features;
    const zones = [EAST, WEST].map((number) => new TailedLog(this, { ...here, number, zoneOf: REGION }, zoned));
    this.logs = [this.region, ...zones];
  }

  log(number: number): TailedLog {
    return this.logs.find((log) => log.number === number) ?? this.group;
  }

  join(): Said {
    return this.region.append(RULES_JOIN, ZONES);
  }

  /** Gives one log of the region other regional features. */
  publish(log: TailedLog, features: readonly Feature[]): Said {
    this.code.push(...features);
    const regional = features.filter(({ promise }) => promise === 'regional');
    const own = log === this.region ? regional : zonedFeatures(regional).features;
    const versions = own.map((feature) => versionOfFeature(feature));
    const removed = log.primary
      .featureVersions()
      .filter(({ name }) => name !== ZONES && !own.some((each) => each.name === name));
    return log.append(RULES_CHANGE, [...versions, ...removed.map((each) => ({ ...each, isAsleep: true }))]);
  }

  /** The sender forgets the events once the receiver has committed them, unless that answer `isLost`. */
  deliver({ origin, to, events }: EventBatch, isLost: boolean = false): void {
    this.log(to).append('events.deliver', { origin, events }, {}, (said) => {
      if (said.kind === 'done' && !isLost) this.log(origin).append('events.trim', { to, ...(said.value as object) });
    });
  }

  /** Commits all entries, delivers each waiting batch, and does the due work. Returns whether there was any of these. */
  round(): boolean {
    let isBusy = false;
    for (const log of [this.group, ...this.logs]) {
      log.commit();
      for (const batch of log.pending) {
        this.deliver(batch);
        this.log(batch.to).commit();
        isBusy = true;
      }
      if (!log.isDue) continue;
      log.tick();
      isBusy = true;
    }
    return isBusy;
  }
}
