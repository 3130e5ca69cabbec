// Sends a node's moment with each frame, and raises the receiver's moment before it handles the frame.
//
// `links/node-links.ts` puts it below all parts of a node, so no message can avoid it. While the moment is 0, frames
// pass unchanged. It goes on after a backup has stopped, because another node may know of a new one already.
import { InvalidInputError } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { isLinked, type Logger, type Peers } from '../../runtime/ports.ts';
import { hasMoment, splitMoment, withMoment } from '../../wire/peers/frame-moment.ts';
import type { MomentClock } from './moment-clock.ts';

export interface MomentLinksOptions {
  readonly moment: Pick<MomentClock, 'now' | 'reach' | 'isPlausible'>;
  readonly logger: Logger;
  readonly isGateway: (node: NodeId) => boolean;
}

export function withMoments(peers: Peers, options: MomentLinksOptions): Peers {
  // A frame for several nodes stays one object, so that the port copies it only once.
  let last: { readonly message: Uint8Array; readonly moment: number; readonly frame: Uint8Array } | undefined;
  return {
    send(to, message) {
      const moment = options.moment.now;
      if (moment === 0) return peers.send(to, message);
      if (last?.message !== message || last.moment !== moment)
        last = { message, moment, frame: withMoment(message, moment) };
      peers.send(to, last.frame);
    },
    flush: peers.flush.bind(peers),
    connected: peers.connected.bind(peers),
    linked: (to) => isLinked(peers, to),
    stands: (to) => peers.stands?.(to) === true,
    listen: (listener) =>
      peers.listen({
        ...listener,
        received(from, frame) {
          const message = hasMoment(frame) ? takeMoment(options, from, frame) : frame;
          if (message !== undefined) listener.received(from, message);
        },
      }),
    close: () => peers.close(),
  };
}

/** Returns the frame's message. A frame whose moment can't be taken counts as lost. */
function takeMoment(o: MomentLinksOptions, from: NodeId, frame: Uint8Array): Uint8Array | undefined {
  try {
    const { moment, message } = splitMoment(frame);
    if (moment <= o.moment.now) return message;
    if (o.isGateway(from) && !o.moment.isPlausible(moment)) {
      o.logger.log('warn', 'gateway-refused', { from, sent: `moment ${moment}` });
      return undefined;
    }
    o.moment.reach(moment);
    return message;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    o.logger.log('warn', 'unreadable-peer-message', { from, cause: cause.message });
    return undefined;
  }
}
