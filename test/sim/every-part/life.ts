// One life of a drawn world: from its first start, or from a restore. It keeps the entries of the life before.
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { timeOfMoment } from '../../../src/base/moment.ts';
import type { Random } from '../../../src/base/random.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { endOfState } from '../../../src/runtime/stored-log.ts';
import { findCut, type WorldCut } from '../../../src/services/backup/reader.ts';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { erasuresIn, repeatErasures } from '../../../src/services/restore/later-erasures.ts';
import { openPastLog, type PastRules } from '../../../src/services/restore/past-log.ts';
import { restoredTopology } from '../../../src/services/restore/restored-topology.ts';
import { hasOnlyCopy } from '../../../src/services/topology/one-copy.ts';
import { realmsOf } from '../../../src/services/topology/realms.ts';
import { SavedCode } from '../../../src/services/topology/saved-code.ts';
import { homeIn } from '../../../src/services/topology/surroundings.ts';
import { type Topology, withLogFeatures } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { waysAroundRealm } from '../../../src/sim/nemesis/cuts.ts';
import type { Plan } from '../../../src/sim/plan/plan.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { planPublish } from '../../../src/sim/simulate/published-code.ts';
import { type Moment, PlayRecord, type RecordedEntry } from '../../../src/sim/twin/play-record.ts';
import type { RealmPlan } from '../../../src/wire/topology/realms.ts';
import type { Fault } from '../../../src/world/core/entry-work.ts';
import { type Code, writeCut } from '../backup/troubled-world.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { withZoneFeatures } from '../../../src/services/topology/zone-features.ts';
import { type Design, type Edition, FAIR } from './drawn-world.ts';
import { restoreRegion } from './region-restore.ts';
import { StaffDesk } from './staff-desk.ts';

/** A restored world starts this much later. */
const DOWN_MS = 600_000;
const DAY_MS = 86_400_000;
/** The links across a cut break within this time. */
const BREAKS_MS_MAX = 2_000;
const PATIENCE_MS = 90_000;
/** A row may reach a zone before its publish does. The checks at rest demand that it has arrived. */
const EARLY_ROW = /comes from code that this log doesn't have yet\. The log keeps the row/;

/** All lives of a seed share this. */
export interface Setting extends Design {
  readonly seed: number;
  readonly random: Random;
  readonly codes: readonly Code[];
  readonly plan: Partial<Plan>;
  /** The outside service has seen these idempotency keys, by the number of their call. */
  readonly posts: Map<number, Set<string>>;
}

interface Beginning {
  readonly topology: Topology;
  readonly edition: Edition;
  readonly wallMs: number;
}

export class Life {
  readonly setting: Setting;
  readonly game: SimulatedGame;
  readonly record = new PlayRecord();
  readonly bucket = new MemoryBucket();
  readonly desk: StaffDesk = new StaffDesk(this);
  #beganMs: number;
  readonly #saved = new SavedCode();
  readonly #published: { readonly atMs: number; readonly edition: Edition }[];
  #inherited: readonly Moment[] = [];
  /** A restore has cut each log after this entry. */
  readonly #cutAt = new Map<number, number>();

  constructor(setting: Setting, { topology, edition, wallMs }: Beginning) {
    const code = codeOf(setting, edition);
    const { seed, parts, codes, plan, posts } = setting;
    const earlier = new Map(codes.map(({ digest, features }) => [digest, worldFeatures(features)]));
    const post = (input: unknown, { key }: { readonly key: string }): void => {
      const { note } = input as { readonly note: number };
      posts.set(note, (posts.get(note) ?? new Set<string>()).add(key));
    };
    const effects = {
      ...(parts.includes('effects') && { 'herald.post': post, 'till.post': post }),
      ...(parts.includes('purchases') && { purchases: { secrets: {} } }),
    };
    const copy = { topology, wallMs, digest: code.digest, earlier };
    this.setting = setting;
    this.game = new SimulatedGame(code.features, {
      seed,
      regions: true,
      walking: true,
      isDrawn: true,
      copy,
      plan,
      effects,
    });
    this.#beganMs = wallMs;
    this.#published = [{ atMs: 0, edition }];
    for (const [digest, features] of earlier) this.#saved.keep(digest, features);
    const { cluster, verdicts } = this.game.judged;
    const failed = ({ at, cause }: Fault): void => {
      if (!EARLY_ROW.test(String(cause))) verdicts.broken('DIE', `${at} threw ${inspect(cause)}`);
    };
    Object.assign(cluster.world, { record: this.record, backup: { bucket: this.bucket }, failed });
  }

  /** The true time, from which the nodes' clocks differ. */
  get nowMs(): number {
    return this.#beganMs + Math.floor(this.game.judged.queue.nowMs);
  }

  get seasonEndsInMs(): number {
    return this.setting.parts.includes('seasons')
      ? DAY_MS - ((this.nowMs + DAY_MS - this.setting.seasonEndsAtMs) % DAY_MS)
      : Infinity;
  }

  /** In a world with seasons, each life begins shortly before a season's end. */
  get #nextStartMs(): number {
    const { parts, random } = this.setting;
    if (!parts.includes('seasons')) return this.nowMs + DOWN_MS;
    return this.nowMs + this.seasonEndsInMs + (this.seasonEndsInMs < DOWN_MS ? DAY_MS : 0) - drawSeasonLeadMs(random);
  }

  get edition(): Edition {
    return this.#editionAt(Infinity);
  }

  /** Some log has only one copy. */
  get isOnOneNode(): boolean {
    return hasOnlyCopy(this.rules.topology);
  }

  /** These realms take players. */
  get openRealms(): readonly RealmPlan[] {
    return realmsOf(this.rules.topology).filter(({ state }) => state === 'open');
  }

  /** Draws nothing in a world without realms, so that its seed keeps its run. */
  pickRealm(): RealmPlan {
    const { parts, random } = this.setting;
    return (parts.includes('realms') ? random.pick(this.openRealms) : this.openRealms[0]) ?? assert.fail();
  }

  /** Returns a function that ends the cut. */
  cutOff(realm: RealmPlan): () => void {
    return this.game.judged.nemesis.block(waysAroundRealm(this.rules.topology, realm), BREAKS_MS_MAX);
  }

  get rules(): PastRules {
    const { world } = this.game.judged.cluster;
    return { topology: world.topology, code: world };
  }

  /** Returns the committed entries since the world's very first start, and this life's calls. */
  moments(): readonly Moment[] {
    const { invariants, regionInvariants } = this.game.judged;
    const logs = [...invariants.histories, ...regionInvariants.histories];
    const own = this.record.committed(logs.map(([log, history]) => [log, history.applied()]));
    return [...this.#inherited, ...own.filter((moment) => !this.#isBeforeCut(moment))];
  }

  /** Sets all clocks forward, so that rare timers come. */
  skip(ms: number): void {
    const { cluster } = this.game.judged;
    for (const node of cluster.nodes) cluster.machine(node).jumpWall(ms);
    this.#beganMs += ms;
  }

  /** Waits until `look` returns something. */
  async until<Value>(what: string, look: () => Promise<Value | false | undefined>): Promise<Value> {
    for (const endMs = this.nowMs + PATIENCE_MS; this.nowMs < endMs; await this.game.wait(200)) {
      const found = await look();
      if (found !== undefined && found !== false) return found;
    }
    return assert.fail(`the world is stuck before ${what}`);
  }

  /** Keeps time running for a node's promise. Returns `undefined` if the node dies first. */
  async atNode<Value>(node: number, work: () => Promise<Value> | undefined): Promise<Value | undefined> {
    const process = this.game.judged.cluster.life(node);
    let ended: Promise<Value> | undefined;
    process?.take('order', () => {
      const promise = work();
      void Promise.allSettled([promise]).then(() => void (ended = promise));
    });
    const isAwaited = () => ended === undefined && process?.alive === true;
    for (const endMs = this.nowMs + PATIENCE_MS; isAwaited(); await this.game.wait(10))
      assert.ok(this.nowMs < endMs, `node ${node} never answers`);
    return process?.alive ? ended : undefined;
  }

  /** Unlike `game.publish`, it gives a file its former digest again, as a real rollback does. */
  async publish(change: Partial<Edition>): Promise<void> {
    const edition = { ...this.edition, ...change };
    const former = { ...codeOf(this.setting, this.edition), file: 'former' };
    const next = { ...codeOf(this.setting, edition), file: 'next', retired: edition.hasFair ? [] : FAIR };
    const logs = planPublish(this.game.judged.cluster, { former, next, saved: this.#saved, earlier: [next.features] });
    if (logs instanceof Error) throw logs;
    this.#published.push({ atMs: this.nowMs, edition });
    await this.game.become(next.features, next.digest, logs);
  }

  /** Starts a world from this one's bucket, with the steps of `up --backup`. */
  async restored(moment: number): Promise<Life> {
    const times = { toMs: timeOfMoment(moment), nowMs: this.#nextStartMs };
    const [cut, newest] = [await findCut(this.bucket, { atMs: times.toMs }), await findCut(this.bucket, {})];
    const edition = this.#editionAt(times.toMs);
    const topology = restoredTopology(fitted(cut.topology, codeOf(this.setting, edition)), {
      id: 'abc',
      isSealed: false,
      ...times,
    });
    const next = new Life(this.setting, { topology, edition, wallMs: times.nowMs });
    for (const { number } of logsOf(topology)) next.#cutAt.set(number, endOfState(await cut.read(number)).index);
    next.#inherited = this.moments().filter((each) => next.#isBeforeCut(each));
    const auth = homeIn(topology, 'erasures') ?? assert.fail('no log has erasures');
    const stored = await cut.read(auth);
    const latest = erasuresIn(openPastLog(this.rules, auth, await newest.read(auth)));
    const { entries, due } = repeatErasures(openPastLog(next.rules, auth, stored), latest, times.nowMs);
    await writeCut(next.game, {
      read: async (log) => (log === auth ? { ...stored, entries: [...stored.entries, ...entries] } : cut.read(log)),
      readStore: () => cut.readStore(),
    });
    await next.game.start();
    await next.until('the erasures are repeated', () => next.hasErased(due));
    return next;
  }

  /** Starts this stopped world again, with its region as it was at `ms`. No replay leads to the next life's state. */
  async withRegionAt(ms: number): Promise<{ readonly next: Life; readonly reachedMs: number }> {
    const cut = await findCut(this.bucket, {});
    const { topology } = cut;
    const { region } = this.pickRealm();
    const plan = topology.regions.find(({ number }) => number === region) ?? assert.fail();
    const played = {
      plan,
      commands: entriesOf(this.moments(), plan.number),
      end: endOfState(await cut.read(plan.number)),
    };
    const { stored, reachedMs } = restoreRegion(this.rules, played, ms);
    const read: WorldCut['read'] = async (log) => (log === plan.number ? stored : cut.read(log));
    return { next: await this.#startedFrom({ ...cut, read }), reachedMs };
  }

  /** Starts this stopped world again, as it was. */
  async restarted(): Promise<Life> {
    return this.#startedFrom(await findCut(this.bucket, {}));
  }

  async #startedFrom(cut: WorldCut): Promise<Life> {
    const next = new Life(this.setting, { topology: cut.topology, edition: this.edition, wallMs: this.#nextStartMs });
    await writeCut(next.game, cut);
    await next.game.start();
    return next;
  }

  /** Returns whether all logs have applied the world's first erasures. */
  async hasErased(count: number): Promise<boolean> {
    const [node = 0, running] = this.setting.random.pick([...this.game.judged.cluster.running()]) ?? [];
    return count === 0 || (await this.atNode(node, () => running?.unerasedLogs(count)))?.length === 0;
  }

  #editionAt(ms: number): Edition {
    return this.#published.findLast(({ atMs }) => atMs <= ms)?.edition ?? assert.fail();
  }

  #isBeforeCut(moment: Moment): boolean {
    return moment.kind === 'entry' && moment.entry.index <= (this.#cutAt.get(moment.entry.log) ?? 0);
  }
}

/** Draws the time from a life's start to its season's end. Players have won some points by then. */
export function drawSeasonLeadMs(random: Random): number {
  return random.integer(5_000, 12_000);
}

export function entriesOf(moments: readonly Moment[], log: number): readonly RecordedEntry[] {
  return moments.flatMap((moment) => (moment.kind === 'entry' && moment.entry.log === log ? moment.entry : []));
}

export function digestOf({ isLater, hasFair }: Edition): string {
  return `${isLater ? 'later' : 'first'}${hasFair ? '-fair' : ''}`;
}

export function codeOf({ codes }: Pick<Setting, 'codes'>, edition: Edition): Code {
  return codes.find(({ digest }) => digest === digestOf(edition)) ?? assert.fail();
}

/** A cut during a publish may list the other edition's features. A real restore takes them from `world.json`. */
function fitted(topology: Topology, { features }: Code): Topology {
  const gone = FAIR.filter((name) => features.every((feature) => feature.name !== name));
  const logs = logsOf(topology).map(
    (log) => [log.number, log.features.filter((name) => !gone.includes(name))] as const,
  );
  return withZoneFeatures(withOwnFeatures(withLogFeatures(topology, new Map(logs)), features), worldFeatures(features));
}
