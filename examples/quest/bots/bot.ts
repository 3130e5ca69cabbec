// A bot's connection, and what it knows. Live queries, pushes and things keep that current.
import type { MapThing, Pending, Player, Point } from 'bluemarble/client';
import type world from '../world.ts';

export type Me = Player<typeof world>;
type ValueOf<Query> = Query extends () => Pending<infer Value, string> ? Value : never;

export class Bot {
  readonly me: Me;
  readonly player: number;
  catalogue: ValueOf<Me['shop']['catalogue']> = [];
  lots: ValueOf<Me['market']['lots']> = [];
  sheet: ValueOf<Me['field']['me']> | undefined;
  goods: ValueOf<Me['holdings']['mine']> | undefined;
  party: ValueOf<Me['parties']['mine']> | undefined;

  /** Claims the name, and puts the bot where the world last had it. */
  static async enter(me: Me, name: string): Promise<Bot> {
    await me.names.claim({ name });
    await untilDone(() => me.position.enter());
    const bot = new Bot(me);
    bot.catalogue = await untilDone(() => me.shop.catalogue());
    await bot.readGoods();
    return bot;
  }

  private constructor(me: Me) {
    this.me = me;
    this.player = me.session.player;
    // A refused watch resumes by itself, so the bot can ignore the refusal.
    const ignore = () => {};
    me.field.me.watch((sheet) => (this.sheet = sheet), ignore);
    me.parties.mine.watch((party) => (this.party = party), ignore);
    me.market.lots.watch((lots) => (this.lots = lots), ignore);
    for (const push of [me.market.sold, me.market.unsold, me.market.outbid]) push.on(() => void this.readGoods());
  }

  /** Holdings can't be watched, so the bot reads them after whatever changes them. */
  async readGoods(): Promise<void> {
    const goods = await this.me.holdings.mine();
    if (goods.kind === 'done') this.goods = goods.value;
  }

  get map() {
    return this.me.position.map;
  }

  get isOnline(): boolean {
    return this.me.session.state === 'ready' || this.me.session.state === 'connecting';
  }

  /** The share of its health that the bot has left, from 0 to 1. */
  get health(): number {
    return this.sheet?.maxHp ? this.sheet.hp / this.sheet.maxHp : 1;
  }

  /** Returns a function that says whether the bot is still alive on its present map. A task ends when it isn't. */
  whileHere(): () => boolean {
    const id = this.map?.id;
    return () => this.isOnline && id !== undefined && this.map?.id === id && this.health > 0;
  }

  /** In tiles. */
  distanceTo({ x, y }: Point): number {
    const here = this.me.position.point;
    return here ? Math.hypot(x - here.x, y - here.y) : Infinity;
  }

  canSee(point: Point): boolean {
    const here = this.me.position.point;
    return here !== undefined && this.map?.canSee(here, point) === true;
  }

  /** Returns the rows of a table that the bot has in sight, nearest first. */
  things(of: 'field.monsters' | 'field.drops' | 'places.doors' | 'places.scenery'): MapThing[] {
    const things = [...(this.map?.things.values() ?? [])].filter((thing) => thing.of === of);
    return things.sort((a, b) => this.distanceTo(a) - this.distanceTo(b));
  }

  scenery(kind: string): MapThing | undefined {
    return this.things('places.scenery').find(({ row }) => row['kind'] === kind);
  }

  count(kind: string): number {
    return this.goods?.stacks.find((stack) => stack.kind === kind)?.count ?? 0;
  }
}

export const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));
export const oneIn = (times: number): boolean => Math.random() * times < 1;
export const anyOf = <Item>(items: readonly Item[]): Item | undefined =>
  items[Math.floor(Math.random() * items.length)];

/** Repeats a call while the world starts or a server fails over. A refusal throws. */
async function untilDone<Value>(call: () => Pending<Value, string>): Promise<Value> {
  for (;;) {
    const pending = call();
    const { kind } = await pending;
    if (kind === 'done' || kind === 'rejected') return pending.orThrow();
    await sleep(1_000);
  }
}
