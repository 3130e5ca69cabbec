// Encodes a recording of the dashboard's messages, for a later replay.
//
// The dashboard records its last minutes, `fault chaos` records a fault test, and `fault sim` records a failed seed.
// `bluemarble replay` and the dashboard open recordings. Each message is a line of JSON, in time order. Times are Unix
// milliseconds, or virtual ones in a simulation.
import { InvalidInputError } from '../../base/errors.ts';
import type { Crowd, Dot, FromWorld } from './watch.ts';

const FORMAT = 1;
const GONE = -1;

/** The first line says what it is; a later format is told by another number. */
interface Head {
  readonly story: number;
  readonly title: string;
}

export type StoryLine = { readonly atMs: number } & (
  | { readonly frame: FromWorld }
  /** Each dot as player, steps to the north and east, region (-1: gone), and 1 for who walks. */
  | { readonly isWhole: boolean; readonly crowd: readonly (readonly number[])[] }
);

export function storyHead(title: string): string {
  const head: Head = { story: FORMAT, title };
  return JSON.stringify(head);
}

export function frameLine(atMs: number, frame: FromWorld): string {
  return JSON.stringify({ atMs, frame } satisfies StoryLine);
}

export function crowdLine(atMs: number, { isWhole, dots }: Crowd): string {
  const crowd = dots.map(({ player, north, east, region = GONE, walks }) => [
    player,
    north,
    east,
    region,
    Number(walks),
  ]);
  return JSON.stringify({ atMs, isWhole, crowd } satisfies StoryLine);
}

/** Throws `InvalidInputError` for what is no first line of a story that can be read here. */
export function readHead(line: string): Pick<Head, 'title'> {
  const { story, title } = fieldsOf(line);
  if (typeof story !== 'number' || typeof title !== 'string')
    throw new InvalidInputError('this is no story of a world');
  if (story > FORMAT)
    throw new InvalidInputError(`the story has format ${story}, and this version reads up to ${FORMAT}`);
  return { title };
}

/** Throws `InvalidInputError` for what is no line. Of our own writing: its frames are what they say. */
export function readLine(line: string): StoryLine {
  const fields = fieldsOf(line);
  const isFrame = typeof fields['frame'] === 'object' && fields['frame'] !== null;
  if (typeof fields['atMs'] === 'number' && (isFrame || Array.isArray(fields['crowd'])))
    return fields as unknown as StoryLine;
  throw new InvalidInputError('a line of a story says when, and what was told');
}

export function crowdOf({ isWhole, crowd }: Extract<StoryLine, { readonly crowd: unknown }>): Crowd {
  const dots = crowd.map(([player = 0, north = 0, east = 0, region = GONE, walks = 0]): Dot => {
    return { player, north, east, region: region === GONE ? undefined : region, walks: walks === 1 };
  });
  return { isWhole, dots };
}

function fieldsOf(line: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch (cause) {
    throw new InvalidInputError('a line of a story is JSON', { cause });
  }
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
