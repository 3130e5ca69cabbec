// Runs the handshake of two nodes over a fresh connection, and ends a connection that fails it.
//
// `peers.ts` calls it for each connection that it dials or accepts.
import type { Socket } from 'node:net';

import type { Handshake, HandshakeRefusal, HandshakeStep } from './peer-handshake.ts';
import { checkRelease } from './release-check.ts';

/** From connecting to proved: a stranger that says nothing is not kept longer. */
const HANDSHAKE_MS_MAX = 2_000;
/** For whoever is turned away to read why. */
const LAST_WORDS_MS_MAX = 1_000;

export type Introduction =
  | Extract<HandshakeStep, { kind: 'proved' }>
  | {
      readonly kind: 'refused';
      readonly cause: HandshakeRefusal | 'too-slow' | 'closed';
      readonly reply: Uint8Array | undefined;
    };

/** Ends a connection, after words that say why if there are any. */
export function dismiss(socket: Socket, lastWords: Uint8Array | undefined): void {
  if (lastWords === undefined) {
    socket.destroy();
    return;
  }
  socket.end(lastWords);
  setTimeout(() => socket.destroy(), LAST_WORDS_MS_MAX).unref();
}

/** What was wrong with each address that was tried. */
export function codesOf(cause: Error): readonly string[] {
  const errors: readonly unknown[] = cause instanceof AggregateError ? cause.errors : [cause];
  return errors.map((error) => String((error as NodeJS.ErrnoException).code));
}

/**
 * Runs a handshake on a fresh connection, and ends a connection that fails it. `greeted` may delay an acceptor's answer
 * to the hello.
 */
export function introduce(
  socket: Socket,
  handshake: Handshake,
  ended: (introduction: Introduction) => void,
  greeted: (answer: () => void) => void = (answer) => answer(),
): void {
  let stopCheck = (): void => {};
  const end = (introduction: Introduction): void => {
    clearTimeout(deadline);
    stopCheck();
    socket.off('data', read);
    socket.off('close', closed);
    if (introduction.kind === 'refused') dismiss(socket, introduction.reply);
    ended(introduction);
  };
  const read = (chunk: Uint8Array): void => {
    const step = handshake.receive(chunk);
    if (step.kind === 'refused') {
      end(step);
      return;
    }
    const { reply } = step;
    if (step.kind === 'pending' && reply !== undefined) return greeted(() => socket.write(reply));
    if (reply !== undefined) socket.write(reply);
    if (step.kind !== 'proved') return;
    if (handshake.hasReleaseMark) return end(step);
    socket.off('data', read);
    deadline.refresh();
    stopCheck = checkRelease(socket, step.rest, (verdict) =>
      end(
        verdict.kind === 'passed'
          ? { ...step, rest: verdict.held }
          : { kind: 'refused', cause: 'too-old', reply: undefined },
      ),
    );
  };
  const giveUp = (cause: 'closed' | 'too-slow'): void => end({ kind: 'refused', cause, reply: undefined });
  const closed = (): void => giveUp('closed');
  const deadline = setTimeout(() => giveUp('too-slow'), HANDSHAKE_MS_MAX);
  socket.on('data', read);
  socket.on('close', closed);
  // The close that follows says it all.
  socket.on('error', () => undefined);
}
