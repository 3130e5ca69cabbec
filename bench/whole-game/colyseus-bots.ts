// Bots that play on the Colyseus server with its own client, at about the rates of the game's bots.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientState, Outcome } from '../../src/client/index.ts';
import type { MeasuredPlayer } from '../../src/host/load/bot-runner.ts';
import { type FieldState, FOLDER_VARIABLE, MONSTERS, TICK_MS } from './colyseus-game.ts';

const PER_SECOND = { steps: 7, attacks: 0.2, picks: 0.06, lines: 1 / 300 };
const CHECK_MS_MAX = 20_000;

interface Room {
  readonly sessionId: string;
  readonly state: FieldState;
  send(type: string, message: unknown): void;
  onMessage(type: string, take: (id: number) => void): void;
  onLeave(left: () => void): void;
}
interface Sdk {
  readonly Client: new (address: string) => { joinOrCreate(name: string): Promise<Room> };
}

const { Client } = createRequire(join(process.env[FOLDER_VARIABLE] ?? '', 'package.json'))('@colyseus/sdk') as Sdk;
const bots: RoomBot[] = [];

class RoomBot {
  state: ClientState = 'ready';
  readonly timer = setInterval(() => this.#act(), TICK_MS);
  readonly #room: Room;
  readonly #open = new Map<number, (outcome: Outcome<unknown>) => void>();
  readonly #point = { x: Math.random() * 60, y: Math.random() * 44 };
  #calls = 0;
  #gold = 0;

  constructor(room: Room) {
    this.#room = room;
    room.onLeave(() => (this.state = 'closed'));
    room.onMessage('said', () => {});
    room.onMessage('done', (id) => {
      this.#open.get(id)?.({ kind: 'done', value: null });
      this.#open.delete(id);
    });
  }

  get hasItsGold(): boolean {
    return this.#room.state.players.get(this.#room.sessionId)?.gold === this.#gold;
  }

  ask(call: string, args: unknown = ''): Promise<Outcome<unknown>> {
    const id = ++this.#calls;
    this.#room.send('call', { id, call, args });
    return new Promise((resolve) => this.#open.set(id, resolve));
  }

  #act(): void {
    const isDue = (perSecond: number): boolean => Math.random() * 1_000 < perSecond * TICK_MS;
    if (isDue(PER_SECOND.steps)) {
      this.#point.x += Math.random() - 0.5;
      this.#point.y += Math.random() - 0.5;
      this.#room.send('move', this.#point);
    }
    if (isDue(PER_SECOND.attacks)) void this.ask('field.attack', String(Math.floor(Math.random() * MONSTERS)));
    if (isDue(PER_SECOND.picks)) void this.ask('field.pick').then(() => (this.#gold += 1));
    if (isDue(PER_SECOND.lines)) void this.ask('chat.say', 'Anybody for the vault? We need three.');
  }
}

export async function startBot(): Promise<MeasuredPlayer> {
  const client = new RoomBot(await new Client(process.env['BLUEMARBLE_URL'] ?? '').joinOrCreate('field'));
  bots.push(client);
  return { session: { client } };
}

export async function checkBots(): Promise<string> {
  for (const { timer } of bots) clearInterval(timer);
  for (const giveUpAt = Date.now() + CHECK_MS_MAX; !bots.every(({ hasItsGold }) => hasItsGold); await sleep(TICK_MS)) {
    if (Date.now() > giveUpAt) throw new Error("A bot doesn't have the gold that it picked up.");
  }
  return `The gold of ${bots.length} bots is right.`;
}
