// A player's program of 8791e2f that speaks the protocol of that day by itself: WebSocket, JSON and bytes.
//
// `test/processes/released.test.ts` looks at released worlds with it.
import assert from 'node:assert/strict';
import { waitUntil } from '../support/wait-until.ts';

export interface Asked {
  readonly call: string;
  readonly args?: unknown;
  readonly region?: string;
}

export interface Outcome {
  readonly kind: string;
  readonly value?: unknown;
  readonly reason?: string;
}

const COMMANDS = /^(?:names\.claim|names\.release|holdings\.open|trade\.(?!offers)|chat\.say|crafting\.(?!mine))/;
const UPDATE = 4;
const UPDATE_BYTES = 21;

export class PlainPlayer {
  readonly #socket: WebSocket;
  readonly #answers = new Map<number, Outcome>();
  readonly #frames: DataView[] = [];
  #id = 0;
  #number = 0;
  #session = 0;
  player = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket;
    socket.binaryType = 'arraybuffer';
    socket.addEventListener('message', ({ data }: { readonly data: unknown }) => {
      if (data instanceof ArrayBuffer) return void this.#frames.push(new DataView(data));
      const { id, outcome } = JSON.parse(String(data)) as { id?: number; outcome?: Outcome };
      if (id !== undefined && outcome !== undefined) this.#answers.set(id, outcome);
    });
  }

  static async at(port: number): Promise<PlainPlayer> {
    const socket = new WebSocket(`ws://127.0.0.1:${port}/v1/ws`);
    await new Promise((resolve, reject) => {
      socket.addEventListener('open', resolve);
      socket.addEventListener('error', reject);
    });
    return new PlainPlayer(socket);
  }

  /** What is not decided is asked again: a command under its own id. */
  async ask({ call, args = null, region }: Asked): Promise<Outcome> {
    const number = COMMANDS.test(call) ? (this.#number += 1) : undefined;
    const ids = number === undefined ? {} : { commandId: `${this.#session}.${number}`, answeredBelow: number };
    return waitUntil(`${call} is decided`, async () => {
      const id = (this.#id += 1);
      this.#socket.send(JSON.stringify({ id, call, args, ...ids, ...(region === undefined ? {} : { region }) }));
      const outcome = await waitUntil(`${call} is answered`, () => this.#answers.get(id));
      return ['unavailable', 'uncertain'].includes(outcome.kind) ? undefined : outcome;
    });
  }

  async logIn(name: string, password: string): Promise<void> {
    const { value, reason } = await this.ask({ call: 'account.logIn', args: { name, password } });
    assert.ok(value !== undefined, `${name} logs in: ${reason}`);
    const { player, session } = value as { readonly player: number; readonly session: number };
    this.player = player;
    this.#session = session;
  }

  /** Says that it is somewhere, and waits for a frame of this kind and length. */
  async moveTo(place: { readonly lat: number; readonly lon: number }, kind: number, bytes: number): Promise<DataView> {
    const update = new DataView(new ArrayBuffer(UPDATE_BYTES));
    update.setUint8(0, UPDATE);
    update.setUint32(1, 1, true);
    update.setInt32(9, place.lat, true);
    update.setInt32(13, place.lon, true);
    this.#socket.send(update);
    return waitUntil(`a frame of kind ${kind} comes`, () =>
      this.#frames.find((frame) => frame.getUint8(0) === kind && frame.byteLength === bytes),
    );
  }

  leave(): void {
    this.#socket.close();
  }
}
