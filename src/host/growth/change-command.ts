// Runs a command that changes the topology: it sends the request, shows the progress, and waits for the end.
//
// The nodes do the work, so the change goes on if this process or any supervisor dies. Each question may go to
// another supervisor.
import { askControl } from '../../adapters/node/processes/control.ts';
import { type Terminal, userName } from '../../adapters/node/terminal.ts';
import type { TopologyChange } from '../../services/changes/changes.ts';
import { nextShardOf } from '../../services/topology/shards.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, noWorld } from '../core/commands.ts';
import { ask, refuse } from '../control/ask-supervisor.ts';
import { printResult } from '../core/lines.ts';
import { askRemoteSupervisor } from '../machines/far-world.ts';
import { askPatiently } from '../core/patience.ts';
import { waitFor } from '../core/waits.ts';
import type { ChangeAnswer, ChangeQuestion } from './change-desk.ts';

const AGAIN_MS = 500;
/** An election or the restart of a supervisor takes a fraction of this. */
const ACCEPT_MS_MAX = 30_000;
/** Even the shortest `--timeout` leaves a supervisor this long for an answer. A poll of a dead machine takes 2 s. */
const ANSWER_MS_MIN = 4_000;
/** The world's problems are shown once a change has made no progress for this long. */
const STALLED_MS = 5_000;
/** Even with `--no-wait`, a command waits this long for the change that its own one needs. */
const FIRST_MS_MAX = 120_000;
const PROBLEMS_SHOWN_MAX = 5;
/** A problem is shown once, even if it comes and goes or counts its seconds. The numbers in names tell problems apart. */
const FIGURES = /(?<![\w.-])\d[\d.,:]*(?: ?(?:ms|s|min|h)\b)? ?/g;
const GOES_ON = 'The change goes on in the world, and `bluemarble status` shows it.';

export interface ChangeOptions extends AskOptions {
  /** How long the change may take, from its request to its end. 0 returns as soon as the topology has the change. */
  readonly waitMs: number;
  /** Whether a drain leaves all tokens and keys valid. */
  readonly keepsKeys?: boolean | undefined;
  /** Says whether the world may be divided although rules have findings. */
  readonly acceptsFindings?: boolean | undefined;
  /** A trial has refused the change with this sentence, so the command doesn't send it. */
  readonly refusal?: string | undefined;
  /** This change must be finished before the command sends its own. */
  readonly first?: TopologyChange | undefined;
  /** The sentence for a finished change. */
  readonly finished: string | ((report: Pick<ChangeReport, 'isChanged' | 'zone'>) => string);
}

/** What `--json` prints. */
export interface ChangeReport {
  /** `unknown`: no answer came, so the topology may have the change or not. */
  readonly state: 'finished' | 'unfinished' | 'refused' | 'unknown';
  /** False if the topology had the change already. */
  readonly isChanged: boolean;
  readonly revision?: number;
  /** The zone that a finished split has filled. */
  readonly zone?: string;
  readonly awaited: readonly string[];
  /** Names the machines that the world can't lose after the change. It's absent if there are none. */
  readonly risks?: readonly string[];
  /** Says what a drain leaves to the operator. It's absent if nothing is left. */
  readonly warnings?: readonly string[];
  readonly text: string;
}

interface Ended {
  readonly report: ChangeReport;
  readonly code: number;
}

interface ChangePorts extends Pick<CommandPorts, 'clock'> {
  readonly terminal: Pick<Terminal, 'note'>;
}

type Heard<Answer = ChangeAnswer> = Answer | Extract<ChangeAnswer, { kind: 'later' }> | { readonly kind: 'no-world' };

/** Returns the exit code. */
export async function runChange(change: TopologyChange, options: ChangeOptions, ports: CommandPorts): Promise<number> {
  const timeLeft = countdown(options.waitMs, ports.clock);
  const { report, code } =
    (await failedFirst(options, ports)) ?? (await makeChange(change, { ...options, waitMs: timeLeft() }, ports));
  if (options.isJson || code === 0) printResult(ports.terminal, options.isJson, report, [report.text]);
  if (code !== 0) ports.terminal.note(`${report.text}\n`);
  for (const note of report.risks ?? []) ports.terminal.note(`${note}\n`);
  return code;
}

/** Returns a function that says how much of `waitMs` is left. It never runs down to 0, which means `--no-wait`. */
function countdown(waitMs: number, clock: ChangePorts['clock']): () => number {
  const untilMs = clock.monotonicMs() + waitMs;
  return () => (waitMs === 0 ? 0 : Math.max(1, untilMs - clock.monotonicMs()));
}

async function failedFirst(options: ChangeOptions, ports: ChangePorts): Promise<Ended | undefined> {
  if (options.first === undefined) return undefined;
  const { report, code } = await makeChange(
    options.first,
    { ...options, waitMs: options.waitMs || FIRST_MS_MAX },
    ports,
  );
  if (code === 0) return undefined;
  const again = report.state === 'unfinished' ? ' Run this command again for the remaining steps.' : '';
  return { report: { ...report, text: report.text + again }, code };
}

/** Sends the change and waits for it. It prints only warnings and progress, and returns the result with its exit code. */
export async function makeChange(change: TopologyChange, options: ChangeOptions, ports: ChangePorts): Promise<Ended> {
  const { folder, waitMs } = options;
  const end = (report: ChangeReport, code: number): Ended => ({ report, code });
  const timeLeft = countdown(waitMs, ports.clock);
  const send = (): Promise<Heard> => sendChange(change, { ...options, waitMs: timeLeft() }, ports);
  const answer = await askPatiently(send, ports, waitMs || Infinity);
  const unchanged = { isChanged: false, awaited: [] };
  if (answer.kind === 'no-world') return end({ state: 'refused', ...unchanged, text: noWorld(folder) }, EXIT_NOT_DONE);
  if (answer.kind === 'refused') {
    const code = answer.isUsage === true ? EXIT_USAGE : EXIT_NOT_DONE;
    return end({ state: 'refused', ...unchanged, text: answer.sentence }, code);
  }
  if (answer.kind !== 'wished') {
    const why = answer.kind === 'later' ? `${answer.sentence} ` : '';
    const text = `${why}The change may still take effect. It's safe to run this command again.`;
    return end({ state: 'unknown', ...unchanged, text }, EXIT_NOT_DONE);
  }
  const { isChanged, revision, risks, warnings } = answer;
  // The operator can still act on these while the drain runs.
  for (const warning of warnings ?? []) ports.terminal.note(`${warning}\n`);
  const { state, ...rest } = await follow(
    { kind: 'wish-progress', wish: change, revision },
    { ...options, isChanged, waitMs: timeLeft() },
    ports,
  );
  const isDone = state === 'finished' || (state === 'unfinished' && waitMs === 0);
  return end(
    { state, isChanged, revision, ...rest, ...(risks && { risks }), ...(warnings && { warnings }) },
    isDone ? 0 : EXIT_NOT_DONE,
  );
}

/** Returns the name that `shard add` means if it's given none. Prints why if the world doesn't say. */
export async function nextShardName(options: AskOptions, terminal: Terminal): Promise<string | undefined> {
  const answer = await ask(options, { kind: 'shards' }, terminal);
  if (answer?.kind !== 'shards') return void refuse(answer, terminal);
  const shards = answer.shards.toSorted((a, b) => a.shard.localeCompare(b.shard, 'en', { numeric: true }));
  const names = shards.map(({ shard }) => shard);
  return nextShardOf(names, shards.at(-1)?.players);
}

async function sendChange(
  change: TopologyChange,
  { folder, waitMs, keepsKeys, acceptsFindings, refusal }: ChangeOptions,
  { clock }: ChangePorts,
): Promise<Heard> {
  if (refusal !== undefined) return { kind: 'refused', sentence: refusal };
  const question: ChangeQuestion = { kind: 'wish', wish: change, by: userName(), keepsKeys, acceptsFindings };
  return askUntilAnswered<ChangeAnswer>(folder, question, clock, waitMs || Infinity);
}

/** Repeats a question while the answer is `later`, for half a minute at most. The question must be safe to repeat. */
export async function askUntilAnswered<Answer extends { readonly kind: string }>(
  folder: string,
  question: object,
  clock: CommandPorts['clock'],
  withinMs: number = Infinity,
): Promise<Heard<Answer>> {
  const endMs = clock.monotonicMs() + withinMs;
  const untilMs = Math.min(endMs, clock.monotonicMs() + ACCEPT_MS_MAX);
  let unsure: Heard<Answer> | undefined;
  for (;;) {
    const answer = await askAnySupervisor<Answer>(folder, question, endMs, clock);
    if (answer.kind === 'later') unsure = answer;
    else if (answer.kind !== 'no-world' || unsure === undefined) return answer;
    if (clock.monotonicMs() >= untilMs) return unsure;
    await waitFor(clock, AGAIN_MS).over;
  }
}

/** Prints the progress of a change that has begun, until it ends or the time is up. */
export async function follow(
  question: ChangeQuestion,
  { folder, waitMs, finished, isChanged }: ChangeOptions & Pick<ChangeReport, 'isChanged'>,
  { clock, terminal }: ChangePorts,
): Promise<Pick<ChangeReport, 'state' | 'zone' | 'awaited' | 'text'>> {
  const untilMs = clock.monotonicMs() + waitMs;
  let shown: readonly string[] = [];
  const shownProblems = new Set<string>();
  let awaited: readonly string[] = [];
  let changedAtMs = clock.monotonicMs();
  for (;;) {
    const answer = await askAnySupervisor(folder, question, waitMs === 0 ? Infinity : untilMs, clock);
    const nowMs = clock.monotonicMs();
    if (answer.kind === 'refused') return { state: 'refused', awaited: [], text: answer.sentence };
    let hindrances = [answer.kind === 'later' ? answer.sentence : 'No supervisor answers.'];
    if (answer.kind === 'wish-progress') {
      if (answer.awaited.length === 0) {
        const made = answer.zone === undefined ? {} : { zone: answer.zone };
        const text = typeof finished === 'string' ? finished : finished({ isChanged, ...made });
        return { state: 'finished', ...made, awaited: [], text };
      }
      if (answer.awaited.join() !== awaited.join()) changedAtMs = nowMs;
      [awaited, hindrances] = [answer.awaited, answer.problems.slice(0, PROBLEMS_SHOWN_MAX)];
      if (answer.problems.length > PROBLEMS_SHOWN_MAX)
        hindrances = [...hindrances, 'Run `bluemarble status` for the other problems.'];
    }
    if (nowMs >= untilMs) {
      const left = awaited.length === 0 ? '' : `Not finished yet: ${awaited.join('; ')}. `;
      return { state: 'unfinished', awaited, text: `${left}${GOES_ON}` };
    }
    for (const line of awaited) if (!shown.includes(line)) terminal.note(`${line}\n`);
    shown = awaited;
    for (const text of nowMs - changedAtMs < STALLED_MS ? [] : hindrances) {
      const problem = text.replace(FIGURES, '');
      if (!shownProblems.has(problem)) terminal.note(`  ${text}\n`);
      shownProblems.add(problem);
    }
    await waitFor(clock, AGAIN_MS).over;
  }
}

async function askAnySupervisor<Answer = ChangeAnswer>(
  folder: string,
  question: object,
  untilMs: number,
  clock: ChangePorts['clock'],
): Promise<Heard<Answer>> {
  const leftMs = (): number => Math.max(ANSWER_MS_MIN, Math.ceil(untilMs - clock.monotonicMs()));
  const near = await askControl(folder, question, leftMs());
  if (near.kind === 'silent' && clock.monotonicMs() >= untilMs)
    return { kind: 'later', sentence: "The world didn't answer in time." };
  const reply = near.kind === 'answered' ? near : await askRemoteSupervisor(folder, question, leftMs());
  if (reply.kind === 'answered' && reply.answer !== null) return reply.answer as Answer;
  if (reply.kind === 'no-part' && near.kind === 'nobody') return { kind: 'no-world' };
  const tried = reply.kind === 'nobody' ? ` Tried: ${reply.tried.join(', ')}.` : '';
  return { kind: 'later', sentence: `No supervisor answers.${tried}` };
}
