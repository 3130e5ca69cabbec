// Broadcasts the state of a running world to all dashboards in browsers: each message is made once.
//
// `run.ts` opens one and hands in each look and what happens; the server (`adapters/node/http/page-server.ts`) hands in
// the pages. While nobody watches, nodes are not asked for their players.
import { outlineOf } from '../../adapters/earth/land.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Clock, PlayerLink, PlayerListener } from '../../runtime/ports.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Share } from '../../wire/page/share.ts';
import {
  type AuditFact,
  type HappeningKind,
  type Land,
  type LiveInvariant,
  type LookBody,
  type PlayerNameList,
  offersStock,
  type PlayerFound,
  type WorldFacts,
} from '../../wire/page/watch.ts';
import { NEWEST_PARCELS_MAX, newestParcels } from '../../demo/land.ts';
import { nameOf, ownerOfName } from '../../system/names.ts';
import { worldName } from '../../world/names/world-name.ts';
import type { NodeView, Sample } from '../status/view.ts';
import { mostAdvancedCopies, isSagas } from '../status/audits.ts';
import type { Watch } from '../status/watch.ts';
import { repeat } from '../core/waits.ts';
import { type CopyReader, SHARE_EVERY_MS, Shares } from '../core/ask-node.ts';
import { happenedElsewhere, Happenings, RecentActions } from './happenings.ts';
import { LiveInvariants } from './live-invariants.ts';
import { MapFeed } from './map-feed.ts';
import { CrowdView, PageStream } from './page-stream.ts';
import { standingsOf, underWay } from './page-facts.ts';
import { MapPrimaries } from './map-primaries.ts';

/** Whose land is where changes seldom. */
const LAND_EVERY_MS = 3_000;
/** Of WebSocket: data that is not taken here. */
const NO_BINARY_CODE = 1003;

export interface BroadcasterOptions {
  readonly clock: Clock;
  /** As it is now: nodes are replaced while the world runs. */
  topology(): Topology;
  factsOf(topology: Topology): WorldFacts;
  /** The nodes whose happenings come by `happened`; absent: all. */
  here?(): readonly string[] | undefined;
  /** What nodes know the supervisor by, as `Authorization`. */
  authorization(): string;
  readonly copies: CopyReader;
}

interface Latest {
  readonly watch: Watch;
  readonly invariants: readonly LiveInvariant[];
  readonly audits: readonly AuditFact[];
}

export class PageBroadcaster implements PlayerListener {
  readonly #options: BroadcasterOptions;
  readonly #pages = new Map<PlayerLink, PageStream>();
  readonly #happenings = new Happenings();
  readonly #invariants = new LiveInvariants();
  readonly #crowd = new CrowdView();
  readonly #crowdAtMs: number[] = [];
  readonly #recentActions: RecentActions;
  readonly #shares: Shares;
  readonly #copies: CopyReader;
  readonly #maps: MapFeed;
  /** A frame for the pages; empty before anything is known. */
  #land = '';
  #topology: Topology;
  #facts: WorldFacts;
  #nodes: readonly NodeView[] = [];
  /** Made when somebody wants to see it. */
  #body: string | undefined;
  #latest: Latest | undefined;
  /** What is done again and again while somebody watches. */
  #rounds: readonly ReturnType<typeof repeat>[] = [];

  constructor(options: BroadcasterOptions) {
    this.#options = options;
    this.#topology = options.topology();
    this.#facts = options.factsOf(this.#topology);
    this.#recentActions = new RecentActions((number) => {
      return this.#topology.regions.find((region) => region.number === number)?.name;
    });
    this.#copies = options.copies;
    const primaries = new MapPrimaries({ ...options, view: () => this.#latest?.watch.view });
    this.#maps = new MapFeed(
      async (path, realm) => (this.#facts.hasMaps === true ? primaries.ask(path, realm) : undefined),
      (player) => primaries.realmOf(player),
    );
    this.#shares = new Shares({
      ...options,
      players: () => [...new Set([...this.#pages.values()].map(({ near }) => near))].filter((near) => near > 0),
      notify: (share, players) => this.#notify(share, players),
    });
  }

  happened(kind: HappeningKind, text: string): void {
    this.#happenings.add(kind, text, this.#options.clock.wallMs());
  }

  /** Whether a browser shows the dashboard. */
  get isWatched(): boolean {
    return this.#pages.size > 0;
  }

  /** After each look of the supervisor's, however it came about. */
  looked(watch: Watch): void {
    const topology = this.#options.topology();
    if (topology !== this.#topology) {
      this.#topology = topology;
      this.#facts = this.#options.factsOf(topology);
      if (this.isWatched) this.#shares.start();
    }
    const here = this.#options.here?.() ?? topology.nodes.map(({ name }) => name);
    for (const [kind, text] of happenedElsewhere(this.#nodes, watch.view.nodes, here)) this.happened(kind, text);
    this.#nodes = watch.view.nodes;
    // Also while nobody watches: a page that opens later shows what was broken meanwhile.
    const audits = auditFacts(watch.audits);
    const invariants = this.#invariants.note(watch.view, watch.statuses, watch.standings(), audits);
    this.#latest = { watch, invariants, audits };
    this.#body = undefined;
    for (const page of this.#pages.values()) this.#show(page);
  }

  opened(link: PlayerLink): void {
    const page = new PageStream(link, (asked) =>
      'find' in asked ? ownerOf(asked.find, this.#copies) : namesOf(asked.who, this.#copies),
    );
    this.#pages.set(link, page);
    this.#show(page);
    if (this.#pages.size > 1) return;
    this.#shares.start();
    const { clock } = this.#options;
    this.#rounds = [
      repeat(clock, SHARE_EVERY_MS, () => this.#showActions()),
      repeat(clock, SHARE_EVERY_MS, () => this.#maps.feed(this.#pages.values())),
      repeat(clock, LAND_EVERY_MS, () => this.#readLand()),
    ];
  }

  text(link: PlayerLink, text: string): void {
    this.#pages.get(link)?.said(text);
  }

  binary(link: PlayerLink): void {
    link.close(NO_BINARY_CODE, 'a page says text alone');
  }

  closed(link: PlayerLink): void {
    this.#pages.delete(link);
    if (this.#pages.size > 0) return;
    this.#shares.stop();
    for (const round of this.#rounds) void round.stop();
  }

  #show(page: PageStream): void {
    if (this.#latest === undefined || page.isBehind) return;
    this.#body ??= JSON.stringify(this.#bodyOf(this.#latest));
    page.look({
      facts: this.#facts,
      body: this.#body,
      happenings: this.#happenings.list,
      crowd: this.#crowd,
      land: this.#land,
    });
  }

  #bodyOf({ watch: { view, statuses, audits: copies }, invariants, audits }: Latest): LookBody {
    return {
      atMs: this.#options.clock.wallMs(),
      view,
      standings: standingsOf(this.#topology, this.#facts.features, { statuses }),
      invariants,
      audits: audits.filter(({ call }) => !isSagas(call)),
      underWay: underWay(
        statuses,
        [...copies.values()].flatMap(({ groups }) => groups),
      ),
      crowdAtMs: this.#facts.regions.map((_, at) => this.#crowdAtMs[at] ?? 0),
    };
  }

  #notify({ regions, dots, zones, streets, things, notices }: Share, players: readonly number[]): void {
    this.#crowd.notify(regions, dots, zones);
    for (const region of regions) this.#crowdAtMs[region] = this.#options.clock.wallMs();
    for (const notice of notices) this.#recentActions.note(notice);
    for (const [at, frame] of [...streets.entries(), ...things.entries()]) {
      if (frame.length === 0) continue;
      for (const page of this.#pages.values()) if (page.near === players[at]) page.offer(frame);
    }
  }

  /** Apart from looks: a trade that is shown a second late looks like none. */
  #showActions(): void {
    const actions = this.#recentActions.take();
    const text = actions && JSON.stringify(actions);
    for (const page of this.#pages.values()) if (text !== undefined) page.offer(text);
  }

  /** Beyond `NEWEST_PARCELS_MAX` parcels those that were claimed last are shown. */
  async #readLand(): Promise<void> {
    if (!offersStock(this.#facts.features, 'land')) {
      // Open pages still draw the parcels of a world that has just given up its land.
      if (this.#land !== '') this.#land = JSON.stringify({ kind: 'land', count: 0, parcels: [] } satisfies Land);
      return;
    }
    const [newest] = await this.#copies.read('land.newest', newestParcels, [
      { player: 0, args: { max: NEWEST_PARCELS_MAX } },
    ]);
    if (newest === undefined) return;
    const parcels = newest.parcels.map(({ cell, owner, gold }) => ({ owner, gold, ...outlineOf(cell) }));
    this.#land = JSON.stringify({ kind: 'land', count: newest.count, parcels } satisfies Land);
  }
}

function auditFacts(audits: Sample['audits']): readonly AuditFact[] {
  const copies = mostAdvancedCopies([...audits.values()].flatMap(({ groups }) => groups));
  return copies.flatMap(({ group: log, facts }) =>
    Object.entries(facts).map(([call, value]) => ({ log, call, value })),
  );
}

/**
 * What a page asks by itself: how players are called, and who has a name.
 * `page-stream.ts` hands in questions and sends the answers.
 * Numbers that nobody has been given yet have no name.
 */
async function namesOf(players: readonly number[], copies: CopyReader): Promise<PlayerNameList> {
  const asked = players.filter((player) => player > 0);
  const answers = await copies.read(
    'names.of',
    nameOf,
    asked.map((player) => ({ player, args: { player } })),
  );
  return {
    kind: 'named',
    names: answers.flatMap((answer, at) => (answer === undefined ? [] : [[asked[at] ?? 0, answer.name]])),
  };
}

async function ownerOf(name: string, copies: CopyReader): Promise<PlayerFound> {
  try {
    // As a player whom there always was: only players may ask for names.
    const [answer] = await copies.read('names.owner', ownerOfName, [
      { player: 1, args: { name: worldName.parse(name, 'name') } },
    ]);
    return { kind: 'found', name, player: answer?.player ?? null };
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return { kind: 'found', name, player: null };
  }
}
