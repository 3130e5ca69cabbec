// The two servers that `watchers.ts` compares: how each is started, and how a player of it begins to watch.
//
// The room of Colyseus has the same hundred lots in its state, as `@colyseus/schema` describes them. It sends each player what has changed 20
// times a second, in a binary form, and sends nothing while nothing changes.
import { join } from 'node:path';
import { edited } from '../../src/wire/clients/edits.ts';
import type { WatchedFrame } from '../../src/wire/clients/live-queries.ts';
import { parseServerFrame } from '../../src/wire/clients/player.ts';
import { RawClient } from '../fan-out/raw-client.ts';
import { COLYSEUS, fetchColyseus } from '../fetch-colyseus.ts';
import { colyseusState } from './colyseus-state.ts';

/** The first bytes of its frames: a room was joined, its whole state, what has changed in it. */
const [JOIN_ROOM, ROOM_STATE, ROOM_STATE_PATCH] = [10, 14, 15];

export interface Watching {
  readonly port: number;
  /** What the server let this player in by. */
  readonly seat: string;
  /** A result or a change has arrived. */
  heard(frame: Buffer): void;
  /** The first result has been asked for. */
  joined(): void;
  broke(why: string): void;
}

export interface Served {
  readonly command: readonly [module: string, ...args: string[]];
  /** Returns the lots that a player has after these frames. */
  lotsIn(frames: readonly Buffer[]): unknown;
}

export interface Side {
  readonly name: string;
  /** Fetches what it needs. */
  start(): Served;
  watch(o: Watching): RawClient;
}

function bluemarble(name: string, edits: boolean): Side {
  return {
    name,
    start: () => ({ command: [join(import.meta.dirname, 'server.ts')], lotsIn: watchedLots }),
    watch({ port, seat, heard, joined, broke }) {
      const client: RawClient = new RawClient({
        port,
        wants: false,
        broke,
        opened: () => client.sendText(JSON.stringify({ id: 1, call: 'account.resume', args: { token: seat } })),
        reader: {
          binary: () => {},
          text: (text) => {
            if (text.startsWith('{"w":') || text.startsWith('{"push":"watched"')) return heard(Buffer.from(text));
            if (!text.includes('"done"')) return broke(text);
            if (!text.startsWith('{"id":1')) return joined();
            client.sendText(JSON.stringify({ id: 2, call: 'watch', args: { as: 1, call: 'auction.lots', edits } }));
          },
        },
      });
      return client;
    },
  };
}

function watchedLots(frames: readonly Buffer[]): unknown {
  let lots: unknown;
  for (const bytes of frames) {
    const frame = parseServerFrame(bytes.toString());
    if (frame.kind !== 'push') return undefined;
    const { value, edits, gone = [], put = [] } = frame.value as WatchedFrame;
    lots = value ?? edited(lots, edits ?? [{ gone, put }]);
  }
  return lots;
}

const colyseus: Side = {
  name: COLYSEUS,
  start() {
    const folder = fetchColyseus();
    const { StateSchema, Decoder } = colyseusState(folder);
    return {
      command: [join(import.meta.dirname, 'colyseus-server.ts'), folder],
      lotsIn(frames) {
        const state = new StateSchema();
        const decoder = new Decoder(state);
        for (const frame of frames) decoder.decode(frame, { offset: 1 });
        return Array.from(state.lots.values(), ({ lot, title, seller, gold }) => ({ lot, title, seller, gold }));
      },
    };
  },
  watch({ port, seat, heard, joined, broke }) {
    const client: RawClient = new RawClient({
      port,
      path: seat,
      wants: true,
      broke,
      opened: () => {},
      reader: {
        text: () => {},
        binary: (bytes) => {
          const [kind] = bytes;
          if (kind === ROOM_STATE || kind === ROOM_STATE_PATCH) return heard(Buffer.from(bytes));
          if (kind !== JOIN_ROOM) return broke(`a frame of kind ${kind}`);
          client.sendBinary(Uint8Array.of(JOIN_ROOM));
          joined();
        },
      },
    });
    return client;
  },
};

export const SIDES: Readonly<Record<string, Side>> = {
  bluemarble: bluemarble('BlueMarble', true),
  rows: bluemarble('BlueMarble, whole rows', false),
  colyseus,
};
