// Asks the primaries of one realm's maps for their views, and finds the realm in which a player stands.
//
// `page-broadcaster.ts` hands it to its `MapFeed`.
import { realmsOf } from '../../services/topology/realms.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { joinedMapAnswers } from '../../wire/page/joined-map-views.ts';
import { framesOfMapViews, mapsQuery } from '../../wire/page/map-views.ts';
import { askNode } from '../core/ask-node.ts';
import type { WorldView } from '../status/view.ts';
import { showsPlayer } from './map-feed.ts';

export interface MapPrimariesOptions {
  topology(): Topology;
  view(): WorldView | undefined;
  authorization(): string;
}

export class MapPrimaries {
  readonly #o: MapPrimariesOptions;

  constructor(options: MapPrimariesOptions) {
    this.#o = options;
  }

  /** Without `realm`, it asks the first one. Until placement names a primary, that is the first copy. */
  async ask(path: string, realm?: string): Promise<Uint8Array | undefined> {
    const topology = this.#o.topology();
    // The nodes of another realm may lead a merged realm's logs, and would answer with their own maps.
    const own = realmsOf(topology).find(({ name, state }) => name === (realm ?? name) && state !== 'merged')?.region;
    const primaries = topology.regions
      .filter(({ number, zoneOf = number, isSpare }) => zoneOf === own && isSpare !== true)
      .map(({ name, copies }) => this.#o.view()?.regions.find(({ region }) => region === name)?.primary ?? copies[0]);
    const asked = topology.nodes.filter(({ id, name }) => primaries.includes(id) || primaries.includes(name));
    return joinedMapAnswers(await Promise.all(asked.map((node) => askNode(node, path, this.#o.authorization()))));
  }

  async realmOf(player: number): Promise<string | undefined> {
    const query = mapsQuery({ wantsList: false, requests: [{ map: null, player, thing: null, tilesFrom: null }] });
    const found = (this.#o.topology().realms ?? []).map(async ({ name }) => {
      const bytes = await this.ask(`/v1/maps?${query}`, name);
      return bytes && framesOfMapViews(bytes).scenes.some((scene) => showsPlayer(scene, player)) ? [name] : [];
    });
    return (await Promise.all(found)).flat()[0];
  }
}
