// The file in a node's folder that says when its world was in play.
//
// `NodePorts` has the file, and `backup/play-record.ts` fills it.
import { type Infer, integer, list, object } from '../../wire/schema.ts';

/** This many fit into one sector. After more restarts, the oldest span is forgotten. */
export const SPANS_MAX = 12;

const unixSecond = integer(0, Number.MAX_SAFE_INTEGER);
const playSpan = object({ fromS: unixSecond, toS: unixSecond });
export const playSpans = list(playSpan, SPANS_MAX);

export type PlaySpan = Infer<typeof playSpan>;

export interface PlaySpansFile {
  /** Never fails. A missing or damaged file has no spans. */
  read(): Promise<readonly PlaySpan[]>;
  write(spans: readonly PlaySpan[]): Promise<void>;
}
