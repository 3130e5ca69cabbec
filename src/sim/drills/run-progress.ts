// Progress of a simulated run: advances virtual time until a condition holds, and fails the run if it does not in time.
//
// `run.ts` owns one; `drills.ts` works with it. Safety is looked at elsewhere, after every step; here is
// what must happen in time, and what must not happen at all where nothing is wrong.
import { areRegionsLevel } from '../cluster/levels.ts';
import type { Drive } from '../machine/drive.ts';
import { takeSteps } from '../machine/take-steps.ts';
import type { Plan } from '../plan/plan.ts';
import { openHomes } from '../../services/topology/homes.ts';
import { SKEW_MS_MAX } from '../../world/homes/inbox.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Invariant } from '../checks/violation.ts';
import type { JudgedWorld } from '../judged-world.ts';
import { ENTRY_OVERHEAD_BYTES, type StateLimits } from '../../runtime/applied-state.ts';
import { CHECKPOINTS_KEPT } from '../../runtime/checkpoints.ts';
import { COPY_CHECKPOINTS_KEPT } from '../../runtime/copy-journal.ts';
import { SEGMENTS_HELD_MAX } from '../../runtime/journal.ts';
import { SECTOR_BYTES } from '../../runtime/journal-record.ts';
import { SLOW_SYNC_MS_MAX } from '../plan/draws.ts';

/** No process writes more for longer than a moment: a batch is a sector or two, and waits for a message. */
const BYTES_PER_MS_MAX = 1_024;
/** A drill has one restless writer at each gateway, so more gateways than these raise that rate. */
const USUAL_GATEWAYS = 4;
/** The present segment, and the one that is prepared. */
const OPEN_SEGMENTS = 2;
/** What is written for an entry is so many times what it weighs when a checkpoint is due, or less. */
const WRITTEN_PER_WEIGHT = SECTOR_BYTES / ENTRY_OVERHEAD_BYTES;
/** The journal keeps what the checkpoint before the newest needs. */
const CHECKPOINTS_COVERED = 2;
/** The state of a busy simulated group has up to this many slices. */
const SLICES_MAX = 150;
const POLL_MS = 10;
/** Twenty busy players with callers at the edge of a lease take some 60,000 steps a second. */
const STEPS_MAX = 1_000_000;
const STEPS_PER_S_MAX = 100_000;
/** What waits anywhere stays far below what the parts themselves allow. */
const OPEN_ASKS_MAX = 2_000;

type Judged = 'queue' | 'cluster' | 'operator' | 'workload' | 'invariants' | 'regionInvariants' | 'verdicts';

interface RunParts extends Pick<JudgedWorld, Judged> {
  /** The longest election timeout of this world. */
  readonly electionMs: number;
  readonly mark: (what: string) => void;
}

/**
 * A region whose primary is gone, and whose copies were doubted, waits until they have beaten without a gap
 * for five seconds; then it is fenced, and perhaps a copy is brought level.
 */
export const REGIONS_SERVE_MS_MAX = 14_000;

/** A shard waits for a letter from a clock that is ahead. A probe's two calls to its shard need up to two each. */
const SHARDS_SERVE_MS_MAX: number = 4 * SKEW_MS_MAX;

export class RunProgress {
  readonly parts: RunParts;

  constructor(parts: RunParts) {
    this.parts = parts;
  }

  get nowMs(): number {
    return this.parts.queue.nowMs;
  }

  /** A promise was broken, or no more was asked for. */
  get isOver(): boolean {
    return this.parts.verdicts.isOver;
  }

  /** No disk is beyond use, so that every group can spare one more member. */
  get isWhole(): boolean {
    const hosts = [...this.parts.cluster.globals.values()];
    return !this.isOver && hosts.every(({ isRefused }) => !isRefused);
  }

  /** How often leaders changed so far. */
  get elections(): number {
    let sum = 0;
    for (const { elections } of this.parts.invariants.histories.values()) sum += elections;
    return sum + this.parts.regionInvariants.appointments;
  }

  /** Every region has one primary that serves, and its copies hold all that it has. */
  get areRegionsLevel(): boolean {
    return areRegionsLevel(this.parts.cluster);
  }

  async for(ms: number): Promise<void> {
    await this.until(() => false, ms);
  }

  /** Goes on until the condition holds; false when that is not within `limitMs`. */
  async until(condition: () => boolean, limitMs: number): Promise<boolean> {
    const { queue } = this.parts;
    const endUs = queue.nowUs + limitMs * 1_000;
    while (!this.isOver && queue.nowUs < endUs) {
      if (condition()) return true;
      const untilUs = Math.min(endUs, queue.nowUs + POLL_MS * 1_000);
      await takeSteps(() => !this.isOver && queue.step(untilUs));
      this.#bounded();
    }
    return this.isOver || condition();
  }

  /** The same, and looks after every single event: for what lasts no longer than that. */
  async untilSeen(condition: () => boolean, limitMs: number): Promise<boolean> {
    const { queue } = this.parts;
    const endUs = queue.nowUs + limitMs * 1_000;
    await takeSteps(() => !this.isOver && !condition() && queue.step(endUs));
    return this.isOver || condition();
  }

  /** Demands fresh commands at every gateway. If `struck` is a combined node, its gateway and regions fail with it. */
  async serve(groupsMs: number, when: string, struck: number = 0): Promise<void> {
    const { cluster, workload } = this.parts;
    const probes = workload.probe(struck);
    const isServed = (): boolean => probes.every(({ isDone }) => isDone);
    if (await this.until(isServed, groupsMs)) return;
    const shardsMs = openHomes(cluster.world.topology).length > 1 ? SHARDS_SERVE_MS_MAX : 0;
    if (await this.until(isServed, shardsMs)) return;
    // Otherwise only regions get more time.
    const awaitsRegions = cluster.regions.has(struck) && probes.every(({ isAtRegions }) => isAtRegions);
    if (awaitsRegions && (await this.until(isServed, REGIONS_SERVE_MS_MAX))) return;
    const limitMs = groupsMs + shardsMs + (awaitsRegions ? REGIONS_SERVE_MS_MAX : 0);
    const { groups } = cluster.world.topology;
    const first = groups.find(({ number }) => cluster.leaderOf(number) === undefined);
    const within = `within ${limitMs} ms ${when}: ${this.picture()}`;
    if (first !== undefined) this.broken('LEAD', `${first.name} has no leader ${within}`);
    else this.broken('SERVE', `fresh commands are not done at every gateway ${within}`);
  }

  /** Demands that no leader has changed since there were `before` elections. */
  sameLeaders(before: number, when: string): void {
    const changes = this.elections - before;
    if (changes === 0) return;
    this.broken('CALM', `${changes} leaders were elected ${when}: ${this.picture()}`);
  }

  broken(invariant: Invariant, what: string): void {
    this.parts.verdicts.broken(invariant, what);
  }

  /** Each copy in a few words. */
  picture(): string {
    const { cluster } = this.parts;
    const lines: string[] = [];
    for (const { number, name } of cluster.world.topology.groups) {
      for (const [node, { groups, isRefused }] of cluster.globals) {
        const group = groups.get(number);
        if (group === undefined) {
          if (isRefused) lines.push(`${name}/${node} refused`);
          continue;
        }
        const { role, term, commit, last, membership } = group.node.status;
        const { incoming, outgoing, learners } = membership;
        const members = [incoming, outgoing, learners].map((nodes) => nodes.join(' ')).join('/');
        const log = `applied ${group.applied} commit ${commit} last ${last}`;
        lines.push(`${name}/${node} ${role} term ${term} ${log} voters ${members}`);
      }
    }
    for (const { number, name } of cluster.world.topology.regions) {
      for (const [node, { sets }] of cluster.regions) {
        const status = sets.get(number)?.status();
        if (status === undefined) continue;
        const { role, epoch, isServing, last, committed, applied } = status;
        const log = `applied ${applied} committed ${committed} last ${last}`;
        lines.push(`${name}/${node} ${role}${isServing ? ' serves' : ''} epoch ${epoch} ${log}`);
      }
    }
    return lines.join('; ');
  }

  #bounded(): void {
    const { cluster, queue, workload } = this.parts;
    const stepsMax = STEPS_MAX + (queue.nowUs / 1e6) * STEPS_PER_S_MAX;
    if (cluster.steps > stepsMax) this.broken('BND', `${cluster.steps} steps: something spins`);
    this.#boundFiles();
    if (workload.open > OPEN_ASKS_MAX) this.broken('BND', `${workload.open} asks are open`);
  }

  #boundFiles(): void {
    const { cluster, electionMs } = this.parts;
    const { plan, topology } = cluster.world;
    const gateways = cluster.regions.size;
    for (const [node, { drive }] of cluster.globals) {
      const groups = groupsOf(topology, node);
      const most = groupFilesMax(plan, { groups, gateways, starts: drive.starts, timerMs: electionMs });
      const files = drive.disk.fileCount;
      if (files > most) this.broken('BND', `node ${node} has ${files} files, and ${most} are enough`);
    }
    if (plan.regions === undefined) return;
    for (const [node, { drives }] of cluster.regions) {
      for (const [region, drive] of drives) this.#boundCopy(plan.regions, { node, region, drive });
    }
  }

  #boundCopy(
    limits: NonNullable<Plan['regions']>,
    { node, region, drive }: { readonly node: number; readonly region: number; readonly drive: Drive },
  ): void {
    const { plan } = this.parts.cluster.world;
    const { files, stateBytes } = drive.copyFiles();
    const most = copyFilesMax(plan, { limits, starts: drive.starts, stateBytes });
    if (files <= most) return;
    this.broken('BND', `node ${node} has ${files} files of region ${region}, and ${most} are enough`);
  }
}

/** Asked for after every hundredth of a second: nothing is made for it. */
function groupsOf({ groups }: Topology, node: number): number {
  let count = 0;
  for (const { members } of groups) for (const id of members) if (id === node) count += 1;
  return count;
}

// How many files a machine of a simulated world may keep, by what its plan makes small. Whoever keeps more holds what
// nobody needs, and goes on to until its disk is full: a number that fits every plan would be reached by small segments
// alone, and by large ones never.

interface NodeFacts {
  readonly groups: number;
  readonly gateways: number;
  /** So often did a process find the folder as it is. */
  readonly starts: number;
  /** The longest time in which no timer rings. */
  readonly timerMs: number;
}

interface CopyFacts {
  readonly limits: Pick<StateLimits, 'checkpointBytesMin'>;
  readonly starts: number;
  /** Of the largest checkpoint. */
  readonly stateBytes: number;
}

/**
 * Of all groups of a global node, which share a journal. Whichever holds back more segments than are
 * awaited takes two checkpoints, each when the next timer rings, or writes anew what is not committed.
 */
export function groupFilesMax(plan: Plan, { groups, gateways, starts, timerMs }: NodeFacts): number {
  const reliefMs = CHECKPOINTS_COVERED * (timerMs + walkMsMax(plan) + publishMsMax(plan));
  const bytesPerMs = BYTES_PER_MS_MAX * Math.max(1, gateways / USUAL_GATEWAYS);
  const writtenMeanwhile = Math.ceil((reliefMs * bytesPerMs) / plan.segmentBytes);
  // Each start opens a segment.
  const segments = SEGMENTS_HELD_MAX + OPEN_SEGMENTS + starts + writtenMeanwhile;
  return segments + CHECKPOINTS_KEPT * groups;
}

/** Of one copy of a region, which takes a checkpoint when its log weighs as much as its state. */
export function copyFilesMax(plan: Plan, { limits, starts, stateBytes }: CopyFacts): number {
  const dueBytes = Math.max(limits.checkpointBytesMin, stateBytes);
  const loggedBytes = dueBytes * WRITTEN_PER_WEIGHT + publishMsMax(plan) * BYTES_PER_MS_MAX;
  const segments = Math.ceil((CHECKPOINTS_COVERED * loggedBytes) / plan.segmentBytes);
  return segments + OPEN_SEGMENTS + starts + COPY_CHECKPOINTS_KEPT;
}

/** A simulated group saves one slice of its state with each timer, so late timers add up. */
function walkMsMax({ timerLateUsMax }: Plan): number {
  return (SLICES_MAX * timerLateUsMax) / 2 / 1_000;
}

function publishMsMax({ syncUsMax }: Plan): number {
  return syncUsMax / 1_000 + SLOW_SYNC_MS_MAX;
}
