// Sends a machine of the world those parts of new code that it lacks.
//
// `far-publish.ts` calls it. Each request is safe to repeat. Another machine may answer the next one, and then gets its
// missing pieces too.
import { cutKept, PIECE_BYTES } from '../../adapters/node/code/code-pieces.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Relayed } from '../machines/operators-folder.ts';
import type { RelayedQuestion } from '../machines/relayed-questions.ts';

/** A transfer without faults makes two offers. */
const OFFERS_MAX = 5;

/** Asks a supervisor. It throws `StartError` if that refuses. */
export type AskSupervisor = (question: RelayedQuestion) => Promise<Relayed>;

/** Resolves once a machine keeps the code, with the bytes of the sent files. Throws `StartError`. */
export async function sendCode(folder: string, digest: string, ask: AskSupervisor): Promise<number> {
  const { offer, pieces } = cutKept(folder, digest);
  let bytes = 0;
  for (let offers = 0; offers < OFFERS_MAX; offers++) {
    const reply = await ask({ kind: 'relay-code-offer', ...offer });
    if (reply.kind !== 'answered') continue;
    const missing = reply.value as readonly string[];
    if (missing.length === 0) return bytes;
    for (const batch of batchesOf(missing.flatMap((hash) => pieces.get(hash) ?? []))) {
      const { kind } = await ask({ kind: 'relay-code-pieces', pieces: batch.map((piece) => piece.toString('base64')) });
      if (kind !== 'answered') break;
      bytes += batch.reduce((sum, { length }) => sum + length, 0);
    }
  }
  throw new StartError('No machine of the world took the code. Publish it again, which sends only the rest.');
}

function batchesOf(pieces: readonly Buffer[]): readonly (readonly Buffer[])[] {
  const batches: Buffer[][] = [];
  let room = 0;
  for (const piece of pieces) {
    if (piece.length > room) {
      batches.push([]);
      room = PIECE_BYTES;
    }
    batches.at(-1)?.push(piece);
    room -= piece.length;
  }
  return batches;
}
