// Polls every node for its status, and tracks what a single answer doesn't show.
//
// `run.ts` polls up to once a second. A node that doesn't answer in time is missing from the sample. `view.ts` decides
// what that means.
import type { NodeId } from '../../base/id.ts';
import type { CrowdStats } from '../../crowd/messages.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import type { GroupAudit, NodeAudit, NodeStatus } from '../../wire/status/status.ts';
import type { Happening } from '../../wire/page/watch.ts';
import { awaitedTroubles, lostTroubles } from './awaited-members.ts';
import { Agreement, type ReplicaStanding } from './agreement.ts';
import { isAnswerOf, readJsonOf } from '../core/ask-node.ts';
import { backupTroubles, BackupWatch } from './backup-watch.ts';
import { Primaries } from './primaries.ts';
import { leaderStatus, memberStatuses, type NodeFacts, type Sample, viewOf, type WorldView } from './view.ts';
import type { HoldingsTotals, TroubleView } from '../../wire/status/world-view.ts';
import { holdingsTotals } from './audits.ts';

const ANSWER_MS_MAX = 400;
const PATIENT_MS_MAX = 1_500;
const RECOUNT_MS_MAX = 5_000;
/** A large state gets more time, because a node finishes its current count before it starts another. */
const RECOUNT_TIMES = 3;
/** Rates over shorter spans would be noise. A poll that comes sooner keeps the previous baseline. */
export const RATE_MS_MIN = 500;

export interface LookOptions {
  /** Waits longer for each answer, so that a repair doesn't take a busy node for a dead one. */
  readonly isPatient?: boolean;
}

export interface WatchOptions {
  /** The current topology. It changes when nodes are replaced in a running world. */
  readonly topology: Topology;
  readonly clock: Clock;
  /** Returns the header for which nodes add the messages of failed rules. */
  authorization?(): string;
  facts(): readonly NodeFacts[];
  /** Polls the other machines, which updates what `facts` returns about them. */
  lookElsewhere?(answerMs: number): Promise<void> | undefined;
  /** Returns the troubles that only the supervisor knows. */
  troubles?(): readonly TroubleView[];
  linkFaults(): readonly string[];
  inHand(): string | undefined;
  crowd(): CrowdStats | undefined;
}

export class Watch {
  readonly #options: WatchOptions;
  readonly #readyAtMs: number;
  readonly #leaders = new Leaders();
  readonly #primaries = new Primaries();
  readonly #backup = new BackupWatch();
  readonly #agreement = new Agreement();
  /** Each group's members, as of the last poll in which it had a leader. */
  readonly #members = new Map<string, readonly NodeId[]>();
  /** The baseline sample for rates. */
  #before: Sample | undefined;
  /** The longest time that any node has reported for a count. */
  #longestCountMs = 0;
  #sample: Sample;
  #view: WorldView;

  /** Create it when the world is ready, because the uptime starts here. */
  constructor(options: WatchOptions) {
    this.#options = options;
    this.#readyAtMs = options.clock.monotonicMs();
    this.#sample = { atMs: this.#readyAtMs, statuses: new Map(), audits: new Map() };
    this.#view = this.#viewNow(options.clock.wallMs());
  }

  /** The latest view. Reading it sends no requests. */
  get view(): WorldView {
    return this.#view;
  }

  /** The nodes' statuses from the latest poll, by node name. */
  get statuses(): Sample['statuses'] {
    return this.#sample.statuses;
  }

  /** The latest audits of the nodes' copies, by node name. */
  get audits(): Sample['audits'] {
    return this.#sample.audits;
  }

  /** Returns a group's members as its leader reported them in the latest poll. */
  membersOf(group: string): readonly NodeId[] | undefined {
    return leaderStatus(this.#sample, group)?.status.members.map(({ node }) => node);
  }

  get leaderChanges(): number {
    return this.#leaders.changes;
  }

  get promotions(): number {
    return this.#primaries.promotions;
  }

  /** How many entries of regions' logs were lost in promotions. */
  get lostEntries(): number {
    return this.#primaries.lostEntries;
  }

  /** The gold and items of the whole world in the latest poll. */
  get holdings(): HoldingsTotals | undefined {
    return holdingsTotals(this.#sample);
  }

  /**
   * Polls every node, and resolves within half a second with what happened since the last poll. The audits may be old.
   * `recount` requests fresh ones, which is slow for a large state.
   */
  async look(recount: boolean = false, { isPatient = false }: LookOptions = {}): Promise<readonly Noticed[]> {
    const { topology } = this.#options;
    const audit = recount
      ? { path: '/v1/audit?fresh', answerMs: RECOUNT_MS_MAX + RECOUNT_TIMES * this.#longestCountMs }
      : { path: '/v1/audit', answerMs: ANSWER_MS_MAX };
    const answerMs = isPatient ? PATIENT_MS_MAX : ANSWER_MS_MAX;
    // A count may take long, and the backup must not seem older for that.
    const askedAtMs = this.#options.clock.wallMs();
    const [sample] = await Promise.all([this.#ask(audit, answerMs), this.#options.lookElsewhere?.(answerMs)]);
    const groups = topology.groups.map(({ name }) => name);
    const elections = noticed('election', this.#leaders.note(groups, sample));
    const differences = noticed('broken', this.#agreement.note(sample));
    if (sample.atMs - this.#sample.atMs >= RATE_MS_MIN) this.#before = this.#sampleWithFormer();
    this.#sample = sample;
    for (const { tookMs = 0 } of [...sample.audits.values()].flatMap((each) => each.groups)) {
      this.#longestCountMs = Math.max(this.#longestCountMs, tookMs);
    }
    for (const group of groups) this.#members.set(group, this.membersOf(group) ?? this.#members.get(group) ?? []);
    this.#view = this.#viewNow(askedAtMs);
    return [...elections, ...differences, ...noticed('promotion', this.#primaries.note(this.#view.regions))];
  }

  /** How long the world has been ready. */
  get upMs(): number {
    return this.#options.clock.monotonicMs() - this.#readyAtMs;
  }

  /** Asks only these nodes for their status. It doesn't change the view. */
  statusesOf(nodes: readonly NodePlan[]): Promise<Sample['statuses']> {
    return askAll<NodeStatus>(this.#options.topology.world, nodes, { path: '/v1/status', answerMs: ANSWER_MS_MAX });
  }

  /** Returns a fresh audit of each copy. This is slow for a large state. */
  async count(): Promise<readonly GroupAudit[]> {
    await this.look(true);
    return [...this.audits.values()].flatMap(({ groups }) => groups);
  }

  /** Returns how the replicas of each group compared in the latest poll. */
  standings(): readonly ReplicaStanding[] {
    return this.#agreement.standings(this.#options.topology, this.#sample);
  }

  /** Returns the latest sample, with the previous status of each node that didn't answer in time. */
  #sampleWithFormer(): Sample {
    const statuses = new Map([...(this.#before?.statuses ?? []), ...this.#sample.statuses]);
    return { ...this.#sample, statuses };
  }

  #viewNow(askedAtMs: number): WorldView {
    const { topology, facts, linkFaults, inHand, crowd } = this.#options;
    const { statuses } = this.#sample;
    const running = [...statuses.values()].map(({ node }) => node);
    const known = {
      statuses,
      membersOf: (group: string) => this.#members.get(group),
      isUp: (node: NodeId) => running.includes(node),
    };
    const backup = this.#backup.see(topology, [...statuses.values()], askedAtMs);
    return viewOf(topology, this.#sample, this.#before, {
      upMs: this.#sample.atMs - this.#readyAtMs,
      nodes: facts(),
      leaderChanges: this.#leaders.changes,
      linkFaults: linkFaults(),
      inHand: inHand(),
      troubles: [
        ...lostTroubles(topology),
        ...awaitedTroubles(topology, known, facts()),
        ...(this.#options.troubles?.() ?? []),
        ...backupTroubles(backup),
      ],
      backup,
      crowd: crowd(),
    });
  }

  async #ask(audit: Question, answerMs: number): Promise<Sample> {
    const { topology, clock } = this.#options;
    const { world, nodes } = topology;
    const [statuses, audits] = await Promise.all([
      askAll<NodeStatus>(world, nodes, {
        path: '/v1/status',
        answerMs,
        authorization: this.#options.authorization?.(),
      }),
      askAll<NodeAudit>(world, nodes, audit),
    ]);
    return { atMs: clock.monotonicMs(), statuses, audits };
  }
}

/** A change since the previous poll, in one sentence. */
export type Noticed = Pick<Happening, 'kind' | 'text'>;

function noticed(kind: Noticed['kind'], texts: readonly string[]): readonly Noticed[] {
  return texts.map((text) => ({ kind, text }));
}

interface Question {
  readonly path: string;
  readonly answerMs: number;
  readonly authorization?: string | undefined;
}

/** Returns the answers by node name. Nodes that didn't answer in time are missing. */
async function askAll<Answer extends NodeStatus | NodeAudit>(
  world: string,
  nodes: readonly NodePlan[],
  { path, answerMs, authorization }: Question,
): Promise<ReadonlyMap<string, Answer>> {
  const answers = new Map<string, Answer>();
  await Promise.all(
    nodes.map(async (plan) => {
      const answer = await readJsonOf(plan, path, answerMs, authorization);
      if (isAnswerOf<Answer>(answer, world, plan.name)) answers.set(plan.name, answer);
    }),
  );
  return answers;
}

interface Known {
  leader: string | undefined;
  term: number;
  isLeaderless: boolean;
}

/**
 * Tracks each group's leader. It counts the changes, and describes them.
 * `Watch` feeds it every sample. A first leader isn't a change. A group without a leader is reported once.
 */
export class Leaders {
  readonly #known = new Map<string, Known>();
  #changes = 0;

  /** How often a group got another leader, or the same one in a new term. */
  get changes(): number {
    return this.#changes;
  }

  /** Returns a sentence for each change to a group since the previous sample. */
  note(groups: readonly string[], sample: Sample): readonly string[] {
    const events: string[] = [];
    for (const group of groups) {
      const event = this.#noteGroup(group, sample);
      if (event !== undefined) events.push(event);
    }
    return events;
  }

  #noteGroup(group: string, sample: Sample): string | undefined {
    const now = leaderStatus(sample, group);
    const known = this.#known.get(group) ?? { leader: undefined, term: 0, isLeaderless: false };
    this.#known.set(group, known);
    if (now === undefined) {
      if (known.leader === undefined || known.isLeaderless) return undefined;
      known.isLeaderless = true;
      const isMissed = memberStatuses(sample, group).some(({ leader }) => leader === undefined);
      return `${group}: leader ${known.leader} ${isMissed ? 'has failed, electing a new one' : "doesn't answer"}`;
    }
    const { leader, term, isLeaderless } = known;
    if (now.status.term < term) return undefined;
    known.leader = now.node;
    known.term = now.status.term;
    known.isLeaderless = false;
    if (leader === undefined) return undefined;
    if (now.status.term === term) {
      return isLeaderless ? `${group}: ${now.node} still leads in term ${term}` : undefined;
    }
    this.#changes += 1;
    return `${group}: ${now.node} leads in term ${now.status.term} (before: ${leader}, ${term})`;
  }
}
