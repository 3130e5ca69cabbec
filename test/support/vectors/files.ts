// Reads the test vectors in clients/vectors, whose README defines each field.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Track } from '../../../src/base/dead-reckoning.ts';
import type { MotionUpdate } from '../../../src/wire/space/motion.ts';

export const CLIENTS: string = fileURLToPath(new URL('../../../clients', import.meta.url));

export type Fields = Readonly<Record<string, unknown>>;

interface Named {
  readonly name: string;
}

export interface BinaryVector extends Named {
  readonly hex: string;
  readonly json?: string;
  readonly is: Fields | null;
}

export interface Step {
  readonly play?: string;
  readonly times?: number;
  readonly from?: number;
  readonly steps?: readonly Step[];
  readonly game?: string;
  readonly open?: true;
  readonly close?: number;
  readonly wait?: number | readonly [number, number];
  readonly answer?: string;
  readonly outcome?: Fields;
  readonly atOne?: Fields;
  readonly receive?: Fields;
  readonly list?: readonly Step[];
  readonly text?: string;
  readonly binary?: string;
  readonly json?: string;
  readonly then?: readonly Fields[];
  readonly state?: string;
  readonly others?: readonly Fields[];
  readonly things?: readonly Fields[];
  readonly figures?: readonly Fields[];
  readonly point?: Fields | null;
}

export interface Conversation extends Named {
  readonly covers?: readonly string[];
  readonly gateways?: number;
  readonly query?: string;
  readonly steps: readonly Step[];
}

const fileOf = new Map<Named, string>();

export const motionFrames = read<BinaryVector[]>('motion-frames.json');
export const updates = read<(Named & { update: MotionUpdate | null; hex: string })[]>('updates.json');
export const reckonings =
  read<(Named & { from: Omit<Track, 'atMs'>; afterMs: number; is: Fields })[]>('dead-reckoning.json');
export const clocks =
  read<(Named & { ticks: { timeMs: number; arrivesMs: number; is: number }[] })[]>('remote-clock.json');
export const tileLines = read<(Named & { is: Fields })[]>('tile-lines.json');
export const levelPoints = read<(Named & { is: Fields })[]>('level-points.json');
export const textFrames =
  read<(Named & { frame?: unknown; text?: string; is: Fields | null; or?: Fields })[]>('text-frames.json');
export const patches =
  read<(Named & { rows: unknown[]; gone: number[]; put: [number, unknown][]; is: unknown[] })[]>('list-patches.json');
export const valueEdits = read<(Named & { value: unknown; edits: unknown[]; is: unknown })[]>('edits.json');
export const conversations = globSync('conversations/*.json', { cwd: join(CLIENTS, 'vectors') })
  .sort()
  .flatMap(read<Conversation[]>);
const parts = read<Record<string, Step[]>>('parts.json');

/** The steps without `play` and `times`. */
export function expanded(steps: readonly Step[]): readonly Step[] {
  return steps.flatMap((step) => {
    if (step.times !== undefined) {
      const round = (number: number): Step[] => JSON.parse(JSON.stringify(step.steps).replaceAll('#', String(number)));
      return Array.from({ length: step.times }, (_, at) => expanded(round((step.from ?? 1) + at))).flat();
    }
    if (step.play === undefined) return [step];
    const part = parts[step.play];
    if (part === undefined) throw new Error(`there is no part "${step.play}"`);
    const played = expanded(part);
    const last = played.at(-1);
    const { play: _, then = [], ...checks } = step;
    // oxlint-disable-next-line unicorn/no-thenable
    return [...played.slice(0, -1), { ...last, ...checks, then: [...(last?.then ?? []), ...then] }];
  });
}

/** `VECTORS` may list parts of names of vectors or of their files, with `|` between them. Without it, all are chosen. */
export function isChosen(vector: Named): boolean {
  const words = (process.env['VECTORS'] ?? '').split('|');
  return words.some((word) => vector.name.includes(word) || fileOf.get(vector)?.includes(word));
}

/** A whole binary frame, as hexadecimal digits without spaces. */
export function hexOf(spaced: string, json = ''): string {
  return spaced.replaceAll(' ', '') + Buffer.from(json).toString('hex');
}

function read<Content>(file: string): Content {
  const content = JSON.parse(readFileSync(join(CLIENTS, 'vectors', file), 'utf8'));
  if (Array.isArray(content)) for (const vector of content) fileOf.set(vector, file);
  return content;
}
