// `bluemarble world move-log economy etcd`: closes a group on its nodes, moves its log, and reopens it.
//
// `operator.ts` answers as soon as the move has begun. `status` shows it in progress, and the supervisor reports the
// result as an event. `services/calls/operation` describes the steps.
// 1. The destination has the whole log before the topology names it. So an interruption leaves the group where it was.
// 2. After any earlier failure, the group reopens at the old location. A node that exited does so when it restarts.
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { randomName } from '../../services/backup/timeline.ts';
import type { LogHome, LogStep, LogStepDone } from '../../services/calls/operation.ts';
import { unfinishedChanges } from '../../services/changes/unfinished-changes.ts';
import { suffixFor, withPlacement } from '../../services/topology/etcd-logs.ts';
import { isInLog } from '../../services/topology/topology-mode.ts';
import { type GroupPlan, nodePlan } from '../../services/topology/topology.ts';
import { editedOffline, NOT_IN_LOG, withKeptTopologies } from '../core/logged-topology.ts';
import { type ChangeableWorld, leaderOf, type WorldHome } from './changeable-world.ts';
import type { ChangeResult } from '../supervisor/questions.ts';
import { absenceOf, askUntilClear, busyWith, hinderedBy } from './hindrances.ts';
import { formatDuration } from '../core/duration.ts';
import type { NodeProcess } from '../supervisor/node-process.ts';
import { pauseUntil } from '../core/waits.ts';

/** After this long, the result says that there is no leader yet. The members keep trying. */
const LED_MS_MAX = 60_000;
const SUFFIX_BYTES = 6;

export async function beginLogMove(world: ChangeableWorld, name: string, to: LogHome): Promise<ChangeResult> {
  const { refusal } = await askUntilClear(world, (view) => {
    const { members = [] } = view.groups.find(({ group }) => group === name) ?? {};
    return members.map((member) => absenceOf(view, member.name)).find(Boolean);
  });
  const topology = world.topology();
  const group = topology.groups.find((plan) => plan.name === name);
  const { home } = world;
  if (group === undefined) return { done: false, text: `There is no group ${name}.` };
  if (home === undefined) return { done: false, text: "The logs of this world can't be moved." };
  if ((group.log ?? 'embedded') === to) return { done: false, text: `The log of ${name} is ${placeOf(to)} already.` };
  if (!isInLog(topology)) return { done: false, text: `Nothing was changed, because ${NOT_IN_LOG}.` };
  const [unfinished] = unfinishedChanges(topology);
  if (unfinished !== undefined) return hinderedBy(busyWith(unfinished));
  if (topology.zonesByLoad === true)
    return { done: false, text: 'No zone may change while a log moves. Run `bluemarble region zone auto off` first.' };
  if (group.site !== undefined)
    return { done: false, text: `${name} must work while its site is cut off, so its log can't be in etcd.` };
  const suffix = to === 'etcd' ? suffixFor(topology, randomName(systemEntropy, SUFFIX_BYTES)) : undefined;
  if (topology.engines?.log === undefined) {
    return {
      done: false,
      text: "This world doesn't use etcd yet: stop it, and start it with --engine log=etcd://HOST:PORT.",
    };
  }
  const nodeControls = group.members.flatMap((member) => home.nodeControl(nodePlan(topology, member).name) ?? []);
  if (nodeControls.length < group.members.length)
    return { done: false, text: `The log of ${name} can't move, because not all its nodes run on this machine.` };
  if (refusal !== undefined) return hinderedBy(refusal);
  const work = `the log of ${name} moves ${to === 'etcd' ? 'into etcd' : 'to its members'}`;
  if (!world.inHand.take(work, { kind: 'move-log' })) return hinderedBy(busyWith(world.inHand.work));
  void carry(world, { group, to, suffix, home, nodeControls }).then((text) => {
    world.inHand.release();
    world.event(text);
  });
  return { done: true, text: `${work}: \`bluemarble status\` shows it until it is done` };
}

interface LogMove {
  readonly group: GroupPlan;
  readonly to: LogHome;
  readonly suffix: string | undefined;
  readonly home: WorldHome;
  readonly nodeControls: readonly NodeProcess[];
}

/** Moves the log, and returns a sentence about the result. */
async function carry(world: ChangeableWorld, way: LogMove): Promise<string> {
  const { clock } = world;
  const { group, to, suffix, home } = way;
  const stays = `the log of ${group.name} stays where it is`;
  const members = new Members(way);
  try {
    await members.all({ step: 'save' });
    const beganMs = clock.monotonicMs();
    const fault = await members.moved(to);
    // A node that starts from now on finds the log at its new location. The others keep the group closed and wait.
    if (fault === undefined) {
      // The log can't record this first, because the closed group may be the one that keeps the topology.
      const { topology } = withKeptTopologies(home.world());
      const moved = (plan: GroupPlan): GroupPlan => withPlacement(plan, { log: to, logSuffix: suffix });
      const groups = topology.groups.map((plan) => (plan.name === group.name ? moved(plan) : plan));
      home.publish(editedOffline(topology, { ...topology, groups }));
    }
    await members.open(fault === undefined ? to : (group.log ?? 'embedded'));
    if (fault !== undefined) return `${stays}: ${fault}`;
    // The raised revision would overwrite any change that a node makes before it has that revision.
    const { topology } = home.world();
    for (const { name } of topology.nodes) world.nodeControl(name)?.notify({ kind: 'topology', topology });
    const isLed = await pauseUntil(clock, LED_MS_MAX, async () => (await leaderOf(world, group.name)) !== undefined);
    const pause = formatDuration(clock.monotonicMs() - beganMs);
    return `the log of ${group.name} is ${placeOf(to)} now; ${isLed ? `nobody was answered for ${pause}` : 'it has no leader yet'}`;
  } catch (cause) {
    if (cause instanceof StepFailed) return `${stays}: ${cause.message}`;
    throw cause;
  }
}

/** The message says why a step failed, and on which node. */
class StepFailed extends Error {}

type Step = Omit<LogStep, 'kind' | 'group'>;

class Members {
  readonly #group: string;
  readonly #suffix: string | undefined;
  readonly #nodeControls: readonly NodeProcess[];
  readonly #pids: readonly (number | undefined)[];

  constructor({ group, suffix, nodeControls }: LogMove) {
    this.#group = group.name;
    this.#suffix = suffix;
    this.#nodeControls = nodeControls;
    this.#pids = nodeControls.map(({ facts }) => facts.pid);
  }

  /** Throws `StepFailed`. */
  all(step: Step): Promise<readonly LogStepDone[]> {
    return Promise.all(this.#nodeControls.map((nodeControl) => this.#one(nodeControl, step)));
  }

  /** Closes all members and moves the log. Returns why it failed, or `undefined` on success. */
  async moved(to: LogHome): Promise<string | undefined> {
    try {
      const closed = await this.all({ step: 'close' });
      if (to === 'etcd')
        await this.#one(this.#longest(closed), { step: 'carry', from: Math.min(...closed.map(({ saved }) => saved)) });
      else await this.all({ step: 'take' });
      const again = this.#nodeControls.find(({ facts }, at) => facts.pid !== this.#pids[at]);
      return again === undefined ? undefined : `${again.name} started again meanwhile`;
    } catch (cause) {
      if (cause instanceof StepFailed) return cause.message;
      throw cause;
    }
  }

  /** A member that doesn't answer has exited, and opens the group when it restarts. */
  async open(home: LogHome): Promise<void> {
    await Promise.all(this.#nodeControls.map((nodeControl) => nodeControl.ask(this.#stepOf({ step: 'open', home }))));
  }

  /** Returns the member with the most up-to-date log, which has every committed entry. */
  #longest(closed: readonly LogStepDone[]): NodeProcess {
    const order = closed.map((done, at) => ({ ...done, nodeControl: this.#nodeControls[at] }));
    const [first] = order.sort((a, b) => b.lastTerm - a.lastTerm || b.last - a.last);
    if (first?.nodeControl === undefined) throw new StepFailed('it has no members');
    return first.nodeControl;
  }

  async #one(nodeControl: NodeProcess, step: Step): Promise<LogStepDone> {
    const done = (await nodeControl.ask(this.#stepOf(step))) as LogStepDone | undefined;
    if (done === undefined) throw new StepFailed(`${nodeControl.name} does not answer`);
    if (done.fault !== undefined) throw new StepFailed(`${nodeControl.name}: ${done.fault}`);
    return done;
  }

  #stepOf(step: Step): LogStep {
    return { kind: 'log-step', group: this.#group, suffix: this.#suffix, ...step };
  }
}

function placeOf(log: LogHome): string {
  return log === 'etcd' ? 'in etcd' : 'with its members';
}
