// Fetches the views of a world's maps from their primary, and passes them to the open pages.
//
// `page-broadcaster.ts` calls it four times a second while a page is open. Pages that look at the same share one scene.
import {
  type FollowedRealm,
  framesOfMapViews,
  type MapScene,
  mapsQuery,
  type SceneRequest,
  sceneRequestText,
} from '../../wire/page/map-views.ts';
import type { PageStream } from './page-stream.ts';

/** The list comes with every so many scenes. */
const LIST_EVERY = 4;

export type MapPage = Pick<PageStream, 'sceneRequest' | 'hasRoom' | 'offer'> & { readonly realm?: string | undefined };

/** Asks the primaries of a realm's region and its zones. It resolves to `undefined` if nobody answers. */
type AskMaps = (path: string, realm: string | undefined) => Promise<Uint8Array | undefined>;
type FindRealm = (player: number) => Promise<string | undefined>;

interface Waiting {
  readonly page: MapPage;
  readonly request: SceneRequest;
}

export class MapFeed {
  readonly #ask: AskMaps;
  readonly #realmOf: FindRealm | undefined;
  #turn = 0;

  constructor(ask: AskMaps, realmOf?: FindRealm) {
    this.#ask = ask;
    this.#realmOf = realmOf;
  }

  /** Asks nothing unless a page shows maps and keeps up. Without an answer, pages keep their last picture. */
  async feed(pages: Iterable<MapPage>): Promise<void> {
    const waiting = [...pages].flatMap((page) =>
      page.sceneRequest && page.hasRoom ? [{ page, request: page.sceneRequest }] : [],
    );
    if (waiting.length === 0) return;
    const wantsList = this.#turn++ % LIST_EVERY === 0;
    const byRealm = Map.groupBy(waiting, ({ page }) => page.realm);
    await Promise.all(Array.from(byRealm, ([realm, some]) => this.#feedRealm(realm, some, wantsList)));
  }

  async #feedRealm(realm: string | undefined, waiting: readonly Waiting[], wantsList: boolean): Promise<void> {
    const groups = [...Map.groupBy(waiting, ({ request }) => sceneRequestText(request)).values()];
    const requests = groups.flatMap(([first]) => first?.request ?? []);
    const bytes = await this.#ask(`/v1/maps?${mapsQuery({ wantsList, requests })}`, realm);
    if (bytes === undefined) return;
    const { list, scenes } = framesOfMapViews(bytes);
    for (const [at, scene] of scenes.entries()) {
      const { map, player = 0 } = requests[at] ?? {};
      const isMissing = realm !== undefined && map === null && player > 0 && !showsPlayer(scene, player);
      // A search asks every realm, so it's as rare as the list.
      if (isMissing && !wantsList) continue;
      const other = isMissing ? await this.#realmOf?.(player) : undefined;
      const moved: FollowedRealm | undefined =
        other === undefined ? undefined : { kind: 'realm', realm: other, player };
      const frames = moved === undefined ? [list, scene].filter(Boolean) : [JSON.stringify(moved)];
      for (const { page } of groups[at] ?? []) if (page.realm === realm) for (const frame of frames) page.offer(frame);
    }
  }
}

/** `scene` is the JSON of a node's answer. */
export function showsPlayer(scene: string, player: number): boolean {
  return (JSON.parse(scene) as MapScene).map?.players.some(([number]) => number === player) === true;
}
