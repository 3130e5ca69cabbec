// A Colyseus server with traffic like the game's: rooms of 20 players, monsters, blows, drops and a world chat.
//
// It has no walls, paths, leaderboard, disk or copies. The types here are the parts of Colyseus that it uses.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { type Body, type Call, type FieldState, MONSTERS, TICK_MS } from './colyseus-game.ts';

const HEALTH = 36;
const DAMAGE = 12;
const TICKS_PER_TURN = 10;

interface Client {
  readonly sessionId: string;
  send(type: string, message: unknown): void;
}
interface BaseRoom {
  state: FieldState;
  maxClients: number;
  patchRate: number;
  onMessage<Message>(type: string, take: (client: Client, message: Message) => void): void;
  broadcast(type: string, message: unknown): void;
  setTimestep(tick: () => void, everyMs: number): void;
}
interface Core {
  readonly Room: new () => BaseRoom;
  readonly Server: new (o: object) => {
    define(name: string, room: unknown): void;
    listen(port: number, host: string): Promise<void>;
  };
}
interface Schemas {
  schema<Value>(fields: Record<keyof Value, unknown>, name: string): new () => Value;
  readonly t: Record<'float32' | 'int32' | 'map', (of?: unknown) => unknown>;
}

const [folder = '', port] = process.argv.slice(2);
const fetched = createRequire(join(folder, 'package.json'));
const { Room, Server } = fetched('@colyseus/core') as Core;
const { WebSocketTransport } = fetched('@colyseus/ws-transport') as { WebSocketTransport: new () => object };
const { schema, t } = fetched('@colyseus/schema') as Schemas;

const BodySchema = schema<Body>({ x: t.float32(), y: t.float32(), hp: t.int32(), gold: t.int32() }, 'Body');
const bodies = (): unknown => t.map(BodySchema);
const StateSchema = schema<FieldState>({ players: bodies(), monsters: bodies(), drops: bodies() }, 'State');
const newBody = (): Body =>
  Object.assign(new BodySchema(), { x: Math.random() * 60, y: Math.random() * 44, hp: HEALTH, gold: 0 });
const rooms: BaseRoom[] = [];

class Field extends Room {
  #ticks = 0;

  onCreate(): void {
    rooms.push(this);
    this.maxClients = 20;
    this.patchRate = TICK_MS;
    this.state = new StateSchema();
    for (let id = 0; id < MONSTERS; id++) this.state.monsters.set(String(id), newBody());
    this.onMessage<Body>('move', ({ sessionId }, { x, y }) =>
      Object.assign(this.state.players.get(sessionId) ?? {}, { x, y }),
    );
    this.onMessage<Call>('call', (client, call) => {
      this.#decide(client.sessionId, call);
      client.send('done', call.id);
    });
    this.setTimestep(() => this.#tick(), TICK_MS);
  }

  onJoin({ sessionId }: Client): void {
    this.state.players.set(sessionId, newBody());
  }

  #decide(player: string, { call, args }: Call): void {
    const { players, monsters, drops } = this.state;
    const [hero, monster] = [players.get(player), monsters.get(args)];
    if (call === 'chat.say') for (const room of rooms) room.broadcast('said', args);
    if (call === 'field.pick' && hero) {
      if (drops.has(player)) drops.delete(player);
      hero.gold += 1;
    }
    if (call === 'field.attack' && monster) {
      monster.hp -= DAMAGE;
      if (monster.hp > 0) return;
      monsters.set(args, newBody());
      drops.set(player, newBody());
    }
  }

  #tick(): void {
    this.#ticks += 1;
    this.state.monsters.forEach((monster, id) => {
      if ((Number(id) + this.#ticks) % TICKS_PER_TURN === 0) this.#chase(monster);
    });
  }

  #chase(monster: Body): void {
    let [nearest, tiles]: [Body | undefined, number] = [undefined, Infinity];
    for (const hero of this.state.players.values()) {
      const distance = Math.hypot(hero.x - monster.x, hero.y - monster.y);
      if (distance < tiles) [nearest, tiles] = [hero, distance];
    }
    if (nearest === undefined) return;
    if (tiles <= 1) return void (nearest.hp -= 1);
    monster.x += (nearest.x - monster.x) / tiles;
    monster.y += (nearest.y - monster.y) / tiles;
  }
}

const server = new Server({ transport: new WebSocketTransport(), greet: false });
server.define('field', Field);
await server.listen(Number(port), '127.0.0.1');
process.on('disconnect', () => process.exit(0));
process.send?.('ready');
