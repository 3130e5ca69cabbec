// `bluemarble feature skip`: skips a rule that hangs, and waits until the nodes serve again.
//
// The log may hold more calls that hang in the same rule. The command skips those too, and finally turns the rule off.
import { serveControl, supervisorOf } from '../../adapters/node/processes/control.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { readHang, removeHang } from '../../adapters/node/processes/watchdog.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import type { WorldView } from '../../wire/status/world-view.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { ask, refuse } from '../control/ask-supervisor.ts';
import { printResult } from '../core/lines.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { toType } from '../core/refusals.ts';
import { waitFor } from '../core/waits.ts';
import { DEV_WORLD, findWorld, livingNodes, type World } from '../core/world-folder.ts';
import { HANG_MS } from './hang-watch.ts';
import { MachineSkips } from './machine-skips.ts';
import { skipRule } from './skipping.ts';
import type { SkipAnswer, SkipQuestion } from '../supervisor/questions.ts';

/** Each round restarts nodes. After so many rounds, the next one turns the rule off. */
const SINGLE_ROUNDS_MAX = 3;
/** The rule may hang in several logs, one after the other. */
const ROUNDS_MAX = 16;
/** The nodes replay their logs first. */
const SERVING_MS_MAX = 180_000;
const LOOK_EVERY_MS = 500;

/** Returns the exit code. */
export async function runSkip(question: SkipQuestion, options: AskOptions, ports: CommandPorts): Promise<number> {
  const { terminal } = ports;
  const { folder, isJson } = options;
  const stopped = (await supervisorOf(folder)) === undefined ? findWorld(folder) : undefined;
  if (stopped === undefined || stopped.here !== undefined) return skipInRunning(question, options, ports);
  const answer = await skipInStopped(question, withKeptTopologies(stopped));
  if (answer.kind === 'refused') return refuse(answer, terminal);
  const lines = [
    ...answer.lines,
    `Start the world with ${toType(stopped.topology.world === DEV_WORLD ? 'dev' : 'up', folder)}.`,
  ];
  printResult(terminal, isJson, { skips: answer.skips, isServing: false }, lines);
  return 0;
}

async function skipInRunning(question: SkipQuestion, options: AskOptions, ports: CommandPorts): Promise<number> {
  const { terminal } = ports;
  const [skips, lines]: [Skip[], string[]] = [[], []];
  let view: WorldView | undefined;
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const untilPublish = question.untilPublish || round >= SINGLE_ROUNDS_MAX;
    const answer = await ask(options, { ...question, untilPublish }, terminal);
    if (answer?.kind !== 'skipped') {
      const code = refuse(answer, terminal);
      if (round === 0) return code;
      break;
    }
    skips.push(...answer.skips);
    lines.push(...answer.lines);
    view = await settledView(options, ports);
    if (answer.skips.length === 0 || view?.nodes.some(({ hang }) => hang?.rule === question.rule) !== true) break;
  }
  const isServing = view !== undefined && serves(view);
  const last = isServing ? 'The nodes serve again.' : "Some nodes don't serve yet. `bluemarble status` says why.";
  printResult(terminal, options.isJson, { skips, isServing }, [...lines, last]);
  return isServing ? 0 : EXIT_NOT_DONE;
}

/** Waits until a node hangs again, or all have served for a while. A client's retry needs that while to arrive. */
async function settledView(options: AskOptions, { clock, terminal }: CommandPorts): Promise<WorldView | undefined> {
  const beganMs = clock.monotonicMs();
  for (let troubledAtMs = beganMs; ;) {
    await waitFor(clock, LOOK_EVERY_MS).over;
    const answer = await ask(options, { kind: 'status' }, terminal);
    if (answer?.kind !== 'status') return undefined;
    const [{ view }, nowMs] = [answer, clock.monotonicMs()];
    if (!serves(view)) troubledAtMs = nowMs;
    const hangsAgain = view.nodes.some(({ hang }) => hang !== undefined);
    if (hangsAgain || nowMs - troubledAtMs >= HANG_MS || nowMs - beganMs >= SERVING_MS_MAX) return view;
  }
}

function serves({ nodes, groups, regions }: WorldView): boolean {
  return (
    nodes.every(({ condition, hang }) => !hang && !['starting', 'restarting', 'silent'].includes(condition)) &&
    groups.every(({ leader }) => leader !== undefined) &&
    regions.every(({ isSought }) => !isSought)
  );
}

/** Goes by the notes that the nodes have left, and by that of a trial, which is in the world's own folder. */
export async function skipInStopped(question: SkipQuestion, world: World): Promise<SkipAnswer> {
  const { folder, topology, own } = world;
  const inUse = `The world in ${folder} is starting. Run the command again.`;
  const claim = await serveControl({ folder, inUse }, async () => null);
  try {
    if (livingNodes(world).length > 0)
      throw new StartError(`Nodes run without their supervisor. Stop them with ${toType('down', folder)} first.`);
    const facts = topology.nodes.map(({ name }) => ({ name, hang: readHang(`${folder}/${name}`) }));
    const here = new MachineSkips({
      folder,
      topology: () => topology,
      hangs: { facts, forget: (name) => removeHang(`${folder}/${name}`) },
      nodeControl: () => undefined,
    });
    const hangs = [...facts.map(({ hang }) => hang), readHang(folder)].filter((hang) => hang !== undefined);
    const answer = await skipRule({ topology, code: own?.digest ?? '', hangs, here }, question);
    if (answer.kind === 'skipped') removeHang(folder);
    return answer;
  } finally {
    await claim.close();
  }
}
