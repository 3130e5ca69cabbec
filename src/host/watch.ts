// The eyes of the host: asks every node for its status, and keeps what a single answer doesn't show.
//
// `up.ts` looks once a second. A node that does not answer in time is simply missing in the sample:
// what that means is decided by `view.ts`.
import type { NodeId } from '../base/id.ts';
import type { CrowdStats } from '../crowd/messages.ts';
import type { Clock } from '../runtime/ports.ts';
import type { NodePlan, Topology } from '../services/topology/topology.ts';
import type { GroupAudit, NodeAudit, NodeStatus } from '../wire/status.ts';
import type { Happening } from '../wire/watch.ts';
import { awaitedTroubles, lostTroubles } from './awaited-members.ts';
import { Agreement, type ReplicaStanding } from './agreement.ts';
import { readJsonOf } from './page/ask-node.ts';
import { Primaries } from './primaries.ts';
import { leaderStatus, type NodeFacts, type Sample, viewOf, type WorldView } from './view.ts';
import type { HoldingsTotals } from '../wire/world-view.ts';
import { holdingsTotals } from './audits.ts';

const ANSWER_MS_MAX = 400;
const RECOUNT_MS_MAX = 5_000;
/** A large state gets longer: a node finishes the count under way, and then makes another. */
const RECOUNT_TIMES = 3;
/** Rates over shorter spans would be noise: a look so soon after another one shares its span. */
const RATE_MS_MIN = 500;

export interface WatchOptions {
  /** The one of this moment: nodes are replaced while the world runs. */
  readonly topology: Topology;
  readonly clock: Clock;
  facts(): readonly NodeFacts[];
  /** Learns what `facts` returns of other machines. */
  lookElsewhere?(): Promise<void> | undefined;
  linkFaults(): readonly string[];
  inHand(): string | undefined;
  crowd(): CrowdStats | undefined;
}

export class Watch {
  readonly #options: WatchOptions;
  readonly #readyAtMs: number;
  readonly #leaders = new Leaders();
  readonly #primaries = new Primaries();
  readonly #agreement = new Agreement();
  /** By group, as of the last look in which it had a leader. */
  readonly #members = new Map<string, readonly NodeId[]>();
  /** What rates are compared with. */
  #before: Sample | undefined;
  /** Of all counts that nodes have reported. */
  #longestCountMs = 0;
  #sample: Sample;
  #view: WorldView;

  /** Begins when the world is ready. */
  constructor(options: WatchOptions) {
    this.#options = options;
    this.#readyAtMs = options.clock.monotonicMs();
    this.#sample = { atMs: this.#readyAtMs, statuses: new Map(), audits: new Map() };
    this.#view = this.#viewNow();
  }

  /** The latest view, without asking anybody. */
  get view(): WorldView {
    return this.#view;
  }

  /** What the nodes said in the latest look, by name. */
  get statuses(): Sample['statuses'] {
    return this.#sample.statuses;
  }

  /** What their copies came to when they were last counted, by name. */
  get audits(): Sample['audits'] {
    return this.#sample.audits;
  }

  /** A group's members by its leader's account in the latest look. */
  membersOf(group: string): readonly NodeId[] | undefined {
    return leaderStatus(this.#sample, group)?.status.members.map(({ node }) => node);
  }

  get leaderChanges(): number {
    return this.#leaders.changes;
  }

  get promotions(): number {
    return this.#primaries.promotions;
  }

  /** What the promotions cost, in entries of regions' logs. */
  get lostEntries(): number {
    return this.#primaries.lostEntries;
  }

  /** The gold and items of the whole world in the latest look. */
  get holdings(): HoldingsTotals | undefined {
    return holdingsTotals(this.#sample);
  }

  /**
   * Asks every node; resolves with what happened since the last look, within half a second. The copies
   * may have been counted a while ago; `recount` has them counted now, which a large state makes slow.
   */
  async look(recount: boolean = false): Promise<readonly Noticed[]> {
    const { topology } = this.#options;
    const audit = recount
      ? { path: '/v1/audit?fresh', answerMs: RECOUNT_MS_MAX + RECOUNT_TIMES * this.#longestCountMs }
      : { path: '/v1/audit', answerMs: ANSWER_MS_MAX };
    const [sample] = await Promise.all([this.#ask(audit), this.#options.lookElsewhere?.()]);
    const groups = topology.groups.map(({ name }) => name);
    const elections = noticed('election', this.#leaders.note(groups, sample));
    const differences = noticed('broken', this.#agreement.note(sample));
    if (sample.atMs - this.#sample.atMs >= RATE_MS_MIN) this.#before = this.#sampleWithFormer();
    this.#sample = sample;
    for (const { tookMs = 0 } of [...sample.audits.values()].flatMap((each) => each.groups)) {
      this.#longestCountMs = Math.max(this.#longestCountMs, tookMs);
    }
    for (const group of groups) this.#members.set(group, this.membersOf(group) ?? this.#members.get(group) ?? []);
    this.#view = this.#viewNow();
    return [...elections, ...differences, ...noticed('promotion', this.#primaries.note(this.#view.regions))];
  }

  /** What each copy comes to now, which a large state makes slow. */
  async count(): Promise<readonly GroupAudit[]> {
    await this.look(true);
    return [...this.audits.values()].flatMap(({ groups }) => groups);
  }

  /** How the replicas of each group compared in the latest look. */
  standings(): readonly ReplicaStanding[] {
    return this.#agreement.standings(this.#options.topology, this.#sample);
  }

  /** Of a node that did not answer in time, what it said before. */
  #sampleWithFormer(): Sample {
    const statuses = new Map([...(this.#before?.statuses ?? []), ...this.#sample.statuses]);
    return { ...this.#sample, statuses };
  }

  #viewNow(): WorldView {
    const { topology, facts, linkFaults, inHand, crowd } = this.#options;
    const { statuses } = this.#sample;
    const running = [...statuses.values()].map(({ node }) => node);
    const known = {
      statuses,
      membersOf: (group: string) => this.#members.get(group),
      isUp: (node: NodeId) => running.includes(node),
    };
    return viewOf(topology, this.#sample, this.#before, {
      upMs: this.#sample.atMs - this.#readyAtMs,
      nodes: facts(),
      leaderChanges: this.#leaders.changes,
      linkFaults: linkFaults(),
      inHand: inHand(),
      troubles: [...lostTroubles(topology), ...awaitedTroubles(topology, known, facts())],
      crowd: crowd(),
    });
  }

  async #ask(audit: Question): Promise<Sample> {
    const { topology, clock } = this.#options;
    const { world, nodes } = topology;
    const [statuses, audits] = await Promise.all([
      askAll<NodeStatus>(world, nodes, { path: '/v1/status', answerMs: ANSWER_MS_MAX }),
      askAll<NodeAudit>(world, nodes, audit),
    ]);
    return { atMs: clock.monotonicMs(), statuses, audits };
  }
}

/** Something that one look saw and the look before did not, in one sentence. */
export type Noticed = Pick<Happening, 'kind' | 'text'>;

function noticed(kind: Noticed['kind'], texts: readonly string[]): readonly Noticed[] {
  return texts.map((text) => ({ kind, text }));
}

interface Question {
  readonly path: string;
  readonly answerMs: number;
}

/** What the nodes answered, by name; those that did not in time are missing. */
async function askAll<Answer extends NodeStatus | NodeAudit>(
  world: string,
  nodes: readonly NodePlan[],
  { path, answerMs }: Question,
): Promise<ReadonlyMap<string, Answer>> {
  const answers = new Map<string, Answer>();
  await Promise.all(
    nodes.map(async (plan) => {
      const answer = await readJsonOf(plan, path, answerMs);
      if (isAnswerOf<Answer>(answer, world, plan.name)) answers.set(plan.name, answer);
    }),
  );
  return answers;
}

/** Our own nodes make answers whole; a stranger on the port lacks our names. */
function isAnswerOf<Answer>(answer: unknown, world: string, name: string): answer is Answer {
  return (
    typeof answer === 'object' &&
    answer !== null &&
    'world' in answer &&
    answer.world === world &&
    'name' in answer &&
    answer.name === name
  );
}

interface Known {
  leader: string | undefined;
  term: number;
  isLeaderless: boolean;
}

/**
 * Who led which group when: counts the changes and says them in words.
 * `watch.ts` feeds it every sample. A first leader is no change; a group without one is reported once.
 */
export class Leaders {
  readonly #known = new Map<string, Known>();
  #changes = 0;

  /** How often a group got another leader, or the same one in a new term. */
  get changes(): number {
    return this.#changes;
  }

  /** What happened to the groups since the sample before, one sentence each. */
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
      return `${group}: leader ${known.leader} has failed, electing a new one`;
    }
    const { leader, term, isLeaderless } = known;
    if (now.status.term < term) return undefined;
    known.leader = now.node;
    known.term = now.status.term;
    known.isLeaderless = false;
    if (leader === undefined) return undefined;
    if (now.status.term === term) {
      return isLeaderless ? `${group}: ${now.node} leads again in term ${term}` : undefined;
    }
    this.#changes += 1;
    return `${group}: ${now.node} leads in term ${now.status.term} (before: ${leader}, ${term})`;
  }
}
