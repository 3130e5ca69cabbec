// Finds what still differs between two processes that run one world file.
//
// `test`, `publish`, `up` and `dev` call it. No guard can follow a value that a module has stored, such as a secret.
// So a second process poses as another machine with another past, and both play the same calls.
import { askProcess } from '../adapters/node/processes/one-answer.ts';
import { mayDiffer } from '../host/core/machine-reads.ts';
import type { WorldFile } from '../host/core/world-file.ts';
import type { ProbeNote } from '../sim/simulate/probe-play.ts';

const WORKER = new URL(`../cli/probe-worker${import.meta.url.slice(-'.ts'.length)}`, import.meta.url);
const PROBE_MS_MAX = 180_000;
/** This zone differs from all others in hours and minutes. This locale sorts, cases and groups unlike English. */
const ELSEWHERE = { TZ: 'Pacific/Chatham', LC_ALL: 'tr_TR.UTF-8' };
const USUAL = { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' };
const SHOWN_CHARS_MAX = 120;

export interface ProbeTask {
  readonly file: string;
  /** Only the second process has it. It gives these variables of the environment other values. */
  readonly unlike?: readonly string[];
}

interface Played {
  readonly kind: 'played';
  readonly variables: readonly string[];
  readonly notes: readonly ProbeNote[];
}

export type Probe =
  | Played
  | { readonly kind: 'plain' }
  | { readonly kind: 'unloaded' | 'refused'; readonly why: string };

export interface Disagreement {
  /** It's `false` if a process didn't finish. The text is then only a warning. */
  readonly isRefused: boolean;
  readonly text: string;
}

/** Returns `undefined` if the processes agree. It also does for a file that doesn't load, which other checks report. */
export async function compareProcesses(file: string, signal?: AbortSignal): Promise<Disagreement | undefined> {
  const probe = (env: typeof USUAL, task: ProbeTask): Promise<Probe | undefined> =>
    askProcess<Probe>({ module: WORKER, env, limitMs: PROBE_MS_MAX, signal }, task);
  const first = await probe(USUAL, { file });
  if (first?.kind === 'refused') return { isRefused: true, text: first.why };
  if (first === undefined) return uncompared(file);
  if (first.kind !== 'played') return undefined;
  let second = await probe(ELSEWHERE, { file, unlike: first.variables });
  // A file may check the form of its secrets.
  if (second?.kind !== 'played' && first.variables.length > 0) second = await probe(ELSEWHERE, { file, unlike: [] });
  return second?.kind === 'played' ? disagreement(file, first, second.notes) : uncompared(file);
}

/** Starts the processes only if the file's text leaves a doubt, because they take seconds. */
export async function compareIfInDoubt(read: WorldFile, signal?: AbortSignal): Promise<Disagreement | undefined> {
  return mayDiffer(read) ? compareProcesses(read.file, signal) : undefined;
}

function uncompared(file: string): Disagreement {
  return { isRefused: false, text: `${file} wasn't compared in two processes, because one of them didn't finish.` };
}

function disagreement(file: string, first: Played, others: readonly ProbeNote[]): Disagreement | undefined {
  const { notes, variables } = first;
  const place = notes.findIndex(({ value }, at) => value !== others[at]?.value);
  if (place < 0) return undefined;
  const [one, other] = [notes, others].map((each) => each[place]?.value.slice(0, SHOWN_CHARS_MAX) ?? 'nothing');
  const lines = [
    `Two processes that run ${file} disagree about ${notes[place]?.subject}, so servers could disagree too.`,
    `  one:   ${one}`,
    `  other: ${other}`,
    variables.length > 0 && `Your code reads ${variables.join(', ')} from the environment. No rule may depend on that.`,
    "Look for a value that a module takes from its machine, or that a rule leaves in a module's variable.",
    'Write that value into your code, or keep it in a table.',
  ];
  return { isRefused: true, text: lines.filter(Boolean).join('\n') };
}
