// Creates all players of a drill, and the histories that record their calls.
//
// `run.ts` lets them in before the first fault, and stops them after the last one. `judge-world.ts` then checks them.
import { type DrawnWorldFile, readHoldings } from '../host/core/world-file.ts';
import type { World } from '../host/core/world-folder.ts';
import type { Clock } from '../runtime/ports.ts';
import { namedRegions } from '../services/topology/growth.ts';
import { hasMaps } from '../world/maps/plots.ts';
import { studioFeatures } from '../world/core/stock-mark.ts';
import { catalogueOf } from '../world/core/world-setup.ts';
import { startingGoodsOf } from '../system/holdings.ts';
import { ChatHistory } from './chat-history.ts';
import { giveGoods, missingGoods } from './drill-goods.ts';
import { lastingStock, uncheckedIn } from './drilled-world.ts';
import { Fighters } from './fighters.ts';
import { type GrowthPlan, withPlannedShard } from './growth-plan.ts';
import { MARKETS, MERCHANTS, Merchants } from './merchants.ts';
import { OwnDrill } from './own-drill.ts';
import { Party } from './party.ts';
import { CHAT_BOOK, type Recorder } from './recorder.ts';
import { RegionBook } from './region-book.ts';
import { Residents } from './residents.ts';
import type { Timeline } from './timeline.ts';
import { Traders } from './traders.ts';
import { Neighbours } from './stopped-hub.ts';

export interface DrillPlayersOptions extends Pick<World, 'folder' | 'topology'> {
  readonly seed: number;
  /** The number of traders. */
  readonly clients: number;
  /** The number of players who call the studio's features. */
  readonly players?: number | undefined;
  /** The studio's world file, or `undefined` for the demo. */
  readonly world: DrawnWorldFile | undefined;
  /** These files replace `world` during the drill. */
  readonly later: readonly DrawnWorldFile[];
  readonly growth?: GrowthPlan | undefined;
  readonly isFight: boolean;
  readonly stopsHub?: boolean;
  readonly recorder: Recorder;
  readonly timeline: Timeline;
  /** The nodes write the entries that they apply into this folder. */
  readonly tapFolder: string;
  readonly clock: Clock;
  note(text: string): void;
}

interface PlayerKind {
  readonly party: Party;
  begin(): Promise<boolean>;
}

export class DrillPlayers {
  readonly traders: Traders;
  readonly residents: Residents;
  readonly merchants: Merchants;
  readonly own: OwnDrill | undefined;
  readonly fighters: Fighters | undefined;
  readonly neighbours: Neighbours | undefined;
  readonly book: RegionBook;
  /** `undefined` in a world without the stock chat. */
  readonly chat: ChatHistory | undefined;
  /** Lists what these players can't test, because the world lacks it. */
  readonly unchecked: readonly string[];
  readonly #options: DrillPlayersOptions;
  readonly #kinds: readonly PlayerKind[];
  /** These players deal in gold and items. The players of a studio's features start as the studio's world says. */
  readonly #dealers: readonly PlayerKind[];

  constructor(options: DrillPlayersOptions) {
    const { topology, seed, world, later, growth, recorder, timeline } = options;
    // The histories of a world that gets a shard are those of a sharded world from the start.
    const sharded = withPlannedShard(topology, growth);
    const regions = namedRegions(topology).map(({ name }) => name);
    const files = world === undefined ? [] : [world, ...later];
    const hasStock = lastingStock(files);
    const [hasChat, hasCrafting] = [hasStock('chat'), hasStock('crafting')];
    this.#options = options;
    this.unchecked = [...uncheckedIn(files), ...(growth?.leftOut ?? [])];
    this.traders = new Traders({ ...options, topology: sharded });
    this.book = new RegionBook(recorder, regions, { hasChat, hasCrafting });
    if (hasChat) {
      this.chat = new ChatHistory();
      recorder.open(CHAT_BOOK);
      recorder.begin(CHAT_BOOK, []);
    }
    const isOnMaps = hasMaps(world?.features ?? []);
    this.residents = new Residents({
      topology,
      seed,
      book: this.book,
      chat: this.chat,
      hasCrafting,
      isOnMaps,
      timeline,
    });
    const count = MARKETS.some(hasStock) ? MERCHANTS.count : 0;
    const party = new Party({ ...MERCHANTS, count, topology, seed, notes: () => [timeline.note] });
    this.merchants = new Merchants({ party, regions, seed, hasStock });
    this.own = world !== undefined && files.some(hasOwnCalls) ? new OwnDrill({ ...options, world }) : undefined;
    this.fighters = options.isFight ? new Fighters(options) : undefined;
    this.neighbours = options.stopsHub === true ? new Neighbours(options) : undefined;
    const kinds = [this.traders, this.residents, this.merchants, this.own, this.fighters, this.neighbours];
    this.#kinds = kinds.filter((kind) => kind !== undefined);
    const dealers = [this.traders, this.merchants, hasCrafting ? this.residents : undefined, this.neighbours];
    this.#dealers = dealers.filter((kind) => kind !== undefined);
  }

  /** Says how many players of each kind take part. */
  describe(): string {
    const { traders, merchants, residents, own, fighters } = this;
    const withMerchants = countOf(merchants) === 0 ? '' : `, ${countOf(merchants)} merchants`;
    return [
      `${countOf(traders)} traders${withMerchants} and ${countOf(residents)} residents are coming`,
      ...(own === undefined ? [] : [`${countOf(own)} players of your features`]),
      ...(fighters === undefined ? [] : [`${countOf(fighters)} fighters`]),
    ].join(', and ');
  }

  /** Returns false if some players couldn't log in. All log in before any plays, or logins would wait for calls. */
  async begin(): Promise<boolean> {
    const opened = await Promise.all(this.#kinds.map(({ party }) => party.letIn()));
    if (!opened.includes(undefined) && !(await this.#giveGoods())) return false;
    for (const kind of this.#kinds) if (!(await kind.begin())) return false;
    return true;
  }

  /** Players make no new call. Resolves when every open call has its outcome. */
  async finish(): Promise<void> {
    await Promise.all(this.#kinds.map(({ party }) => party.finish()));
    this.own?.leaveRegions();
  }

  leave(): void {
    for (const { party } of this.#kinds) party.leave();
  }

  /** Returns false if the world didn't give the dealers what they lack. */
  async #giveGoods(): Promise<boolean> {
    const { world, folder, topology, clock, note } = this.#options;
    const features = world?.features ?? [];
    const goods = missingGoods(startingGoodsOf(features), catalogueOf(features));
    if (goods === undefined) return true;
    const players = this.#dealers.flatMap(({ party }) => party.numbers);
    note(
      `the operator gives ${players.length} players ${[`${goods.gold} gold`, ...goods.items].join(', ')} to deal with`,
    );
    const failure = await giveGoods(players, goods, { folder, topology, clock });
    if (failure !== undefined) note(failure);
    return failure === undefined;
  }
}

/** Returns true if the file has a studio's features, or says with `nextAction` what players do with the stock ones. */
function hasOwnCalls({ features, drawDeed }: DrawnWorldFile): boolean {
  return studioFeatures(features).length > 0 || drawDeed !== readHoldings;
}

function countOf({ party }: PlayerKind): number {
  return party.players.length;
}
