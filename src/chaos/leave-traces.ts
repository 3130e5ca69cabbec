// What a drill leaves when it ends: the exit code, the picture, the histories, and how to have it again.
//
// `run.ts` calls it last. A guarantee that was seen broken counts for more than that the operator ended the drill.
import { openLines, writeText } from '../adapters/node/files/drill-files.ts';
import { shellWord } from '../base/shell-word.ts';
import type { MadeChange } from './growth.ts';
import type { Struck } from './nemesis.ts';
import { drawPicture } from './picture.ts';
import type { Publish } from './publishes.ts';
import type { Recorder } from './recorder.ts';
import { NEMESES, type NemesisName, type Strike } from './schedule.ts';
import type { Timeline } from './timeline.ts';
import type { ReportedTrouble } from './progress.ts';
import { describeVerdict, type Story, type Verdict } from './verdict.ts';
import { formatDuration, spanOf } from '../host/core/duration.ts';
import type { ProcessEvent } from '../host/supervisor/node-process.ts';
import { kindOf } from '../host/page/happenings.ts';
import { openBroadcaster } from '../host/page/open-page.ts';
import { StoryWriter } from '../host/page/story-writer.ts';
import type { Clock } from '../runtime/ports.ts';
import type { Cluster } from './cluster.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';

export interface Traces {
  readonly schedule: readonly Strike[];
  readonly struck: readonly Struck[];
  readonly publishes: readonly Publish[];
  /** The changes of `--grow`. */
  readonly changes: readonly MadeChange[];
  /** What `status` said was wrong meanwhile. */
  readonly troubles: readonly ReportedTrouble[];
  /** Paths. */
  readonly files: readonly string[];
  readonly picture: string;
  /** For `bluemarble replay`. */
  readonly story: string;
}

export interface Ended extends Omit<Traces, 'files' | 'picture' | 'story'> {
  readonly verdict: Verdict;
  readonly story: Story;
  readonly faults: number;
  readonly healedMs: number;
  readonly isStopped: boolean;
  readonly timeline: Timeline;
  readonly recorder: Recorder;
  /** The path of its story. */
  readonly tale: string;
  /** Where links were broken by the kernel. */
  readonly kernel: { readonly retransmitted: number } | undefined;
  note(text: string): void;
}

export function leaveTraces(o: Ended, how: Repeatable): Traces {
  const { seed, out, forMs, clients } = how;
  const { verdict, story, schedule, struck, publishes, troubles, faults, healedMs, kernel } = o;
  const title = `seed ${seed}, ${clients} players, ${faults} faults: ${verdict.verdict}`;
  const svg = drawPicture({ title, spans: o.timeline.spans, struck, healedMs });
  const picture = writeText(out, `seed-${seed}.svg`, svg);
  const files = o.recorder.paths;
  o.note(`${faults} of ${schedule.length} faults hit somebody`);
  for (const line of describeVerdict(verdict, story)) o.note(line);
  if (kernel !== undefined) o.note(`the kernel sent ${kernel.retransmitted} segments again`);
  if (o.isStopped) o.note(describeStop(healedMs, forMs));
  o.note(againLine(how));
  for (const path of files) o.note(`history: ${path}`);
  o.note(`picture: ${picture}`);
  o.note(`see it again: npx bluemarble replay ${shellWord(o.tale)}`);
  return { schedule, struck, publishes, changes: o.changes, troubles, files, picture, story: o.tale };
}

// The story of a drill: what somebody would have seen of it in the page, to be gone through afterwards.

export interface ReportedStory {
  readonly path: string;
  /** The cluster was looked at. */
  looked(): void;
  /** A fault was laid on the world. */
  struck(words: string): void;
  kept(event: ProcessEvent): void;
  end(): void;
}

export function writeStory(
  cluster: Cluster,
  o: { readonly out: string; readonly seed: number; readonly clock: Clock },
): ReportedStory {
  const { clock, out, seed } = o;
  const broadcaster = openBroadcaster({ world: () => cluster.world, clock, build: '' });
  const lines = openLines(out, `seed-${seed}-story.jsonl`);
  const writer = new StoryWriter({ broadcaster, lines, clock, title: `chaos, seed ${seed}` });
  return {
    path: lines.path,
    looked: () => broadcaster.looked(cluster.watch),
    struck: (words) => broadcaster.happened('cut', words),
    kept: ({ node, kind, words }) =>
      broadcaster.happened(kindOf(kind), `${node} is ${kind}${words === '' ? '' : ` (${words})`}`),
    end: () => writer.end(),
  };
}

const EXIT_CODES = { ok: 0, violated: 1, unknown: 3 } as const;
/** As a shell reports a process that Ctrl-C ended. */
export const EXIT_STOPPED = 130;

export function exitCodeOf(verdict: Verdict['verdict'], isStopped: boolean): number {
  return isStopped && verdict !== 'violated' ? EXIT_STOPPED : EXIT_CODES[verdict];
}

export function describeStop(drilledMs: number, forMs: number): string {
  const drilled = formatDuration(Math.min(Math.max(drilledMs, 0), forMs));
  return `stopped: ${drilled} of ${formatDuration(forMs)} were drilled, and what is said above is of no more`;
}

export interface Repeatable {
  /** How the command is typed here, up to its options. */
  readonly command: string;
  readonly forMs: number;
  readonly seed: number;
  readonly nemeses: readonly NemesisName[];
  readonly clients: number;
  /** Ten more players fight bears, in a region whose primary is killed again and again. */
  readonly isFight: boolean;
  /** The operator changes the topology meanwhile. */
  readonly isGrowing?: boolean;
  /** The economy's hub has no majority during the whole drill. */
  readonly stopsHub?: boolean;
  /** Of a studio's features; `undefined`: a few. */
  readonly players?: number | undefined;
  /** A studio's features. */
  readonly world: { readonly file: string } | undefined;
  /** Files that the world gets one after the other, and how many there are in all. */
  readonly publish?: { readonly files: readonly { readonly file: string }[]; readonly times: number } | undefined;
  /** Where histories and picture go. */
  readonly out: string;
  readonly basePort: number | undefined;
  readonly isWan: boolean;
  readonly isKernel: boolean;
  /** Of the economy; `undefined`: one, or those that the world has. */
  readonly shards?: number | undefined;
  /** The topology of a new world. By default, the world file chooses it. */
  readonly topologyName?: TopologyName | undefined;
}

/** The command that gives the same schedule to a world of the same kind, for a shell. */
export function againLine(o: Repeatable): string {
  const words = [o.command, '--for', spanOf(o.forMs), '--seed', o.seed];
  if (o.isFight) words.push('--fight');
  if (o.nemeses.length > 0 && o.nemeses.length < NEMESES.length) words.push('--nemesis', o.nemeses.join(','));
  if (o.isGrowing === true) words.push('--grow');
  if (o.stopsHub === true) words.push('--stop-hub');
  if (o.isWan) words.push('--wan');
  if (o.isKernel) words.push('--kernel');
  if (o.shards !== undefined) words.push('--shards', o.shards);
  if (o.topologyName !== undefined) words.push('--topology', o.topologyName);
  if (o.world !== undefined) words.push('--world', shellWord(o.world.file));
  if (o.players !== undefined) words.push('--players', o.players);
  if (o.publish !== undefined) {
    const files = o.publish.files.map(({ file }) => file);
    words.push('--publish', shellWord(files.join(',')), '--times', o.publish.times);
  }
  words.push('--clients', o.clients);
  if (o.basePort !== undefined) words.push('--port', o.basePort);
  return `again: ${[...words, '--out', shellWord(o.out)].join(' ')}`;
}
