// Describes the result of a command that a preview tries and takes back.
//
// `entry-work.ts` runs the try.
import { shortened } from '../../base/shortened.ts';
import type { Fact, Move } from '../../wire/staff/audit-log.ts';
import type { RollbackScope, Step } from './rollback-scope.ts';
import { refusal } from './replies.ts';
import type { RunningFeature } from './running-features.ts';
import { factsOf } from '../tables/of-tables.ts';
import { NONE_SPENT } from '../tables/player-shares.ts';
import type { Table } from '../tables/table.ts';

const NONE: ReadonlySet<never> = new Set<never>();
const SHOWN_CAUSE_MAX = 400;

/** Says what a command would have done. */
export interface TriedOut {
  readonly reply: Uint8Array;
  readonly moves: readonly Move[];
  readonly rows: readonly Fact[];
}

export type TriedCommand = Pick<Step, 'index' | 'timeMs' | 'asked' | 'command'>;

/** Returns a step from which nothing is left out. */
export function unhindered(tried: TriedCommand): Step {
  return {
    ...tried,
    edits: undefined,
    isFaulty: false,
    idle: NONE,
    revision: undefined,
    reduced: NONE,
    spent: NONE_SPENT,
    rewoundMs: undefined,
    secret: undefined,
    lost: NONE,
    unfinished: undefined,
  };
}

export function triedOut({ parts }: RollbackScope, reply: Uint8Array): TriedOut {
  const toldOf = ({ feature, state }: RunningFeature): readonly Table[] =>
    feature.tables?.(state).filter(({ plan }) => plan.told?.length !== 0) ?? [];
  const rows = parts.flatMap((part) => factsOf(part.feature.undoLog?.(part.state).changed() ?? [], toldOf(part)));
  return { reply, rows, moves: parts.flatMap(({ feature, state }) => feature.moves?.(state) ?? []) };
}

/** The command has thrown. */
export function triedInVain({ index }: Step, cause: unknown): TriedOut {
  return { reply: refusal('faulty-call', index, shortened(String(cause), SHOWN_CAUSE_MAX)), rows: [], moves: [] };
}
