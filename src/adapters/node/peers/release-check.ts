// Finds out whether a proved node runs 0.3.0 or 0.4.0. Both releases send the same hello.
//
// `peer-introduction.ts` runs it. A node that can be upgraded alone announces its release as soon as its link is up.
// Invariant: until the node has passed, it gets no frame, and none of its frames is delivered.
import type { Socket } from 'node:net';

import { InvalidInputError } from '../../../base/errors.ts';
import { withoutMoment } from '../../../wire/peers/frame-moment.ts';
import { FrameReader } from '../../../wire/peers/frame.ts';
import { isAnnouncementTooOld } from '../../../wire/peers/oldest-release.ts';
import { decodePeerMessage } from '../../../wire/peers/peer.ts';

/** A node sends its announcement with its first frames. Nodes that one supervisor starts together send none. */
const ANNOUNCEMENT_MS_MAX = 250;

/** `held` has all bytes that the node has sent since its proof. */
export type ReleaseVerdict = { readonly kind: 'passed'; readonly held: Uint8Array } | { readonly kind: 'too-old' };

/**
 * Reads from `socket` until the node's release is known. `rest` are the bytes that came with its proof.
 * Calls `decided` at most once. Returns a function that ends the check.
 */
export function checkRelease(socket: Socket, rest: Uint8Array, decided: (verdict: ReleaseVerdict) => void): () => void {
  const reader = new FrameReader();
  const held: Uint8Array[] = [];
  let timer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    clearTimeout(timer);
    socket.off('data', read).off('end', passUnannounced);
  };
  const decide = (isTooOld: boolean): void => {
    stop();
    decided(isTooOld ? { kind: 'too-old' } : { kind: 'passed', held: Buffer.concat(held) });
  };
  // A node that refuses this node's folder says why and hangs up. This node must read that frame.
  const passUnannounced = (): void => void (held.length > 0 && decide(false));
  const read = (chunk: Uint8Array): void => {
    held.push(chunk);
    timer ??= setTimeout(passUnannounced, ANNOUNCEMENT_MS_MAX);
    const release = announcedIn(reader, chunk);
    if (release !== undefined) decide(isAnnouncementTooOld({ release }));
  };
  socket.on('data', read).on('end', passUnannounced);
  if (rest.length > 0) read(rest);
  return stop;
}

function announcedIn(reader: FrameReader, chunk: Uint8Array): string | undefined {
  let release: string | undefined;
  const note = (frame: Uint8Array): void => {
    const message = decodePeerMessage(withoutMoment(frame));
    if (message.kind === 'release') release ??= message.release;
  };
  skipInvalid(() => reader.push(chunk, (frame) => skipInvalid(() => note(frame))));
  return release;
}

/** A keepalive is no message. The link reads all bytes again, and deals with the invalid ones. */
function skipInvalid(read: () => void): void {
  try {
    read();
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
  }
}
