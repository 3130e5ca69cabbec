// Fetches the views of a world's maps from their primary, and passes them to the open pages.
//
// `page-broadcaster.ts` calls it four times a second while a page is open. Pages that look at the same share one scene.
import { framesOfMapViews, mapsQuery, type MapsQuestion, sceneRequestText } from '../../wire/page/map-views.ts';
import type { PageStream } from './page-stream.ts';

/** The list comes with every so many scenes. */
const LIST_EVERY = 4;

export type MapPage = Pick<PageStream, 'sceneRequest' | 'hasRoom' | 'offer'>;

export class MapFeed {
  readonly #ask: (path: string) => Promise<Uint8Array | undefined>;
  #turn = 0;

  /** `ask` asks the primaries of the maps' region and its zones. It resolves to `undefined` if nobody answers. */
  constructor(ask: (path: string) => Promise<Uint8Array | undefined>) {
    this.#ask = ask;
  }

  /** Asks nothing unless a page shows maps and keeps up. Without an answer, pages keep their last picture. */
  async feed(pages: Iterable<MapPage>): Promise<void> {
    const waiting = [...pages].flatMap((page) =>
      page.sceneRequest && page.hasRoom ? [{ page, request: page.sceneRequest }] : [],
    );
    if (waiting.length === 0) return;
    const groups = [...Map.groupBy(waiting, ({ request }) => sceneRequestText(request)).values()];
    const question: MapsQuestion = {
      wantsList: this.#turn++ % LIST_EVERY === 0,
      requests: groups.flatMap(([first]) => first?.request ?? []),
    };
    const bytes = await this.#ask(`/v1/maps?${mapsQuery(question)}`);
    if (bytes === undefined) return;
    const { list, scenes } = framesOfMapViews(bytes);
    for (const [at, scene] of scenes.entries()) {
      for (const { page } of groups[at] ?? []) {
        if (list !== '') page.offer(list);
        page.offer(scene);
      }
    }
  }
}
