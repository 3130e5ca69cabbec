// Creates all players of a drill, and the histories that record their calls.
//
// `run.ts` lets them in before the first fault, and stops them after the last one. `judge-world.ts` then checks them.
import type { DrawnWorldFile } from '../host/code/world-file.ts';
import type { World } from '../host/world-folder.ts';
import { ChatHistory } from './chat-history.ts';
import { Fighters } from './fighters.ts';
import { MERCHANTS, Merchants } from './merchants.ts';
import { OwnDrill } from './own-drill.ts';
import { Party } from './party.ts';
import type { Recorder } from './recorder.ts';
import { RegionBook } from './region-book.ts';
import { Residents } from './residents.ts';
import type { Timeline } from './timeline.ts';
import { Traders } from './traders.ts';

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
  readonly isFight: boolean;
  readonly recorder: Recorder;
  readonly timeline: Timeline;
  /** The nodes write the entries that they apply into this folder. */
  readonly tapFolder: string;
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
  readonly book: RegionBook;
  readonly chat: ChatHistory = new ChatHistory();
  readonly #kinds: readonly PlayerKind[];

  constructor(options: DrillPlayersOptions) {
    const { topology, seed, world, recorder, timeline } = options;
    const regions = topology.regions.map(({ name }) => name);
    this.traders = new Traders(options);
    this.book = new RegionBook(recorder, regions);
    recorder.begin('chat', []);
    this.residents = new Residents({ topology, seed, book: this.book, chat: this.chat, timeline });
    const party = new Party({ ...MERCHANTS, topology, seed, notes: () => [timeline.note] });
    this.merchants = new Merchants({ party, regions, seed });
    this.own = world && new OwnDrill({ ...options, world });
    this.fighters = options.isFight ? new Fighters(options) : undefined;
    const kinds = [this.traders, this.residents, this.merchants, this.own, this.fighters];
    this.#kinds = kinds.filter((kind) => kind !== undefined);
  }

  /** Says how many players of each kind take part. */
  describe(): string {
    const { traders, merchants, residents, own, fighters } = this;
    return [
      `${countOf(traders)} traders, ${countOf(merchants)} merchants and ${countOf(residents)} residents are coming`,
      ...(own === undefined ? [] : [`${countOf(own)} players of your features`]),
      ...(fighters === undefined ? [] : [`${countOf(fighters)} fighters`]),
    ].join(', and ');
  }

  /** Returns false if some players couldn't log in. All log in before any plays, or logins would wait for calls. */
  async begin(): Promise<boolean> {
    await Promise.all(this.#kinds.map(({ party }) => party.letIn()));
    for (const kind of this.#kinds) if (!(await kind.begin())) return false;
    return true;
  }

  /** Players make no new call. Resolves when every open call has its outcome. */
  async finish(): Promise<void> {
    await Promise.all(this.#kinds.map(({ party }) => party.finish()));
  }

  leave(): void {
    for (const { party } of this.#kinds) party.leave();
  }
}

function countOf({ party }: PlayerKind): number {
  return party.players.length;
}
