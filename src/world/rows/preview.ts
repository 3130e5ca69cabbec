// Runs a command without an entry of the log, and takes it back: operators see what it would do.
//
// `group-machine` asks here for the query `$preview`. The states must all have undo logs, so that nothing of it stays. Due work isn't
// done before it, as an entry would do.
import { done, rejected } from '../../base/errors.ts';
import { decodeCommand, decodeReply, encodeReply, type QueryEnvelope } from '../../wire/calls/command.ts';
import { FRAME_BYTES_MAX } from '../../wire/peers/frame.ts';
import { isDeferred } from '../../wire/economy/journeys.ts';
import { type Preview, previewCall } from '../../wire/calls/preview.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import type { EntryWork } from '../core/entry-work.ts';
import type { RunningFeatures } from '../core/running-features.ts';
import { argsOf, readable, refusal } from '../core/replies.ts';
import type { RollbackScope } from '../core/rollback-scope.ts';

/** A longer answer fits no frame, and would end the node that sends it. */
const SHOWN_BYTES_MAX: number = FRAME_BYTES_MAX / 2;

export interface PreviewedLog {
  readonly work: EntryWork;
  readonly parts: RunningFeatures;
  readonly scopes: readonly RollbackScope[];
  /** The command would become this entry. */
  readonly index: number;
  readonly timeMs: number;
}

export function previewOf(
  { player, args }: QueryEnvelope,
  { work, parts, scopes, index, timeMs }: PreviewedLog,
): Uint8Array {
  const bytes = argsOf(previewCall.args, args);
  const command = bytes instanceof Error ? undefined : readable(bytes, decodeCommand);
  if (command === undefined) return refusal('unreadable-command', index);
  const asked = parts.command(command.call);
  const scope = scopes.find((each) => asked !== undefined && each.parts.includes(asked.part));
  if (asked === undefined || scope === undefined) return refusal('unknown-call', index);
  if (player > 0) return refusal('not-allowed', index);
  const tried = work.tryOut(scope, { index, timeMs, command, asked });
  if (tried === undefined)
    return encodeReply({
      ...rejected('no-preview', `${command.call} changes states that can't be taken back`),
      order: index,
    });
  const { reply, moves, rows } = tried;
  const decided = decodeReply(reply);
  if (isDeferred(decided))
    return encodeReply({
      ...rejected(
        'no-preview',
        'what it needs is in another shard of the economy, and is only fetched for the call itself',
      ),
      order: index,
    });
  const outcome: Preview['outcome'] =
    decided.kind === 'done'
      ? done(decodeWith(asked.call.value, decided.value))
      : rejected(decided.reason, decided.detail);
  const preview = encodeWith(previewCall.value, { outcome, moves, rows });
  if (preview.length <= SHOWN_BYTES_MAX) return encodeReply({ ...done(preview), order: index });
  return encodeReply({
    ...rejected(
      'no-preview',
      `it would change ${rows.length} rows and move gold or items ${moves.length} times, which is too much to show`,
    ),
    order: index,
  });
}
