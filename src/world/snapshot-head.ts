// Saves and reads the start of a log's snapshot: its revision, budget, rewinds and secret, its recent faults and moves, and its players' shares.
//
// `feature-machine.ts` calls it. A section that the log doesn't use takes no bytes.
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import { BYTES_MAX } from '../base/rule-memory.ts';
import { Faults } from './core/faults.ts';
import { loadSecret, type LogSecret, saveSecret } from './core/chance.ts';
import { NO_REWINDS, type RecordedRewinds, recordedRewinds } from './rewinds/lost-numbers.ts';
import { loadRevision, type RaisedRevision, saveRevision } from './core/revision.ts';
import { PlayerShares } from './tables/player-shares.ts';
import { type KeptMove, savedMoves } from '../wire/space/moves.ts';

/** These marks stand before the formats of features, in this order. */
const WITH_BUDGET = 248;
const WITH_REWIND = 252;
const WITH_SECRET = 254;
const WITH_FAULTS = 255;
const WITH_MOVES = 253;
const WITH_SHARES = 249;

export interface LogHead {
  readonly raised: RaisedRevision;
  /** The memory that one rule may take. */
  readonly ruleBytesMax: number;
  readonly rewinds: RecordedRewinds;
  readonly secret: LogSecret | undefined;
  readonly faults: Faults;
  readonly moves: readonly KeptMove[];
  readonly shares: PlayerShares;
}

/** Returns `undefined` if there is nothing to save. */
export function savedHead({
  raised,
  ruleBytesMax,
  rewinds,
  secret,
  faults,
  moves,
  shares,
}: LogHead): Uint8Array | undefined {
  const writer = new ByteWriter();
  if (raised.revision > 0) saveRevision(writer, raised);
  if (ruleBytesMax !== BYTES_MAX) writer.u8(WITH_BUDGET).varint(ruleBytesMax);
  if (rewinds.atMs > 0) recordedRewinds.encode(writer.u8(WITH_REWIND), rewinds);
  if (secret !== undefined) saveSecret(writer.u8(WITH_SECRET), secret);
  if (!faults.isEmpty) faults.save(writer.u8(WITH_FAULTS));
  if (moves.length > 0) savedMoves.encode(writer.u8(WITH_MOVES), moves);
  if (!shares.isEmpty) shares.save(writer.u8(WITH_SHARES));
  return writer.length === 0 ? undefined : writer.finish();
}

/** Returns a snapshot's head, and the bytes of the features behind it. */
export function headOf(snapshot: Uint8Array): LogHead & { readonly bytes: Uint8Array } {
  const reader = new ByteReader(snapshot);
  const has = (mark: number): boolean => snapshot[reader.offset] === mark && reader.u8() === mark;
  const raised = loadRevision(reader, snapshot);
  const ruleBytesMax = has(WITH_BUDGET) ? reader.varint() : BYTES_MAX;
  const rewinds = has(WITH_REWIND) ? recordedRewinds.decode(reader) : NO_REWINDS;
  const secret = has(WITH_SECRET) ? loadSecret(reader) : undefined;
  const faults = has(WITH_FAULTS) ? Faults.load(reader) : new Faults();
  const moves = has(WITH_MOVES) ? savedMoves.decode(reader) : [];
  const shares = has(WITH_SHARES) ? PlayerShares.load(reader) : new PlayerShares();
  return {
    raised,
    ruleBytesMax,
    rewinds,
    secret,
    faults,
    moves,
    shares,
    bytes: reader.offset === 0 ? snapshot : reader.rawView(reader.remaining),
  };
}
