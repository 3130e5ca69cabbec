// What one page is sent, and how much: whoever does not keep up is sent less, and nothing waits for it.
//
// `page-broadcaster.ts` has one for each page. The page answers each look with its number. While two of them are
// unanswered it is sent nothing: the next look has what happened meanwhile, and the crowd what changed.
// Invariant: nothing is queued here, however slow the page is.
import { InvalidInputError } from '../../base/errors.ts';
import type { PlayerLink } from '../../runtime/ports.ts';
import type { SceneRequest } from '../../wire/page/map-views.ts';
import type { ZoneCrowd } from '../../wire/page/share.ts';
import {
  CROWD_DOTS_MAX,
  type Dot,
  encodeCrowd,
  fromPage,
  type FromWorld,
  type Happening,
  type WorldFacts,
} from '../../wire/page/watch.ts';

const UNSEEN_MAX = 2;
/** With more unsent bytes, a page gets no scene. One more scene and the list then still fit into its link's queue. */
const UNSENT_BYTES_MAX: number = 256 * 1024;
/** Of WebSocket: the other side broke a rule of the protocol. */
const BAD_MESSAGE_CODE = 1008;

/** How players are called, or who has a name. */
export type Question = { readonly who: readonly number[] } | { readonly find: string };

export class PageStream {
  readonly #link: PlayerLink;
  readonly #answer: (question: Question) => Promise<FromWorld>;
  #sent = 0;
  #seen = 0;
  #facts: WorldFacts | undefined;
  #crowdVersion = 0;
  #lastHappening = 0;
  #near = 0;
  #sceneRequest: SceneRequest | undefined;
  #realm: string | undefined;
  #land = '';
  #isAsking = false;

  /** `answer` returns what a page wants to know. */
  constructor(link: PlayerLink, answer: (question: Question) => Promise<FromWorld>) {
    this.#link = link;
    this.#answer = answer;
  }

  /** The player whose surroundings the page looks at; 0 for nobody. */
  get near(): number {
    return this.#near;
  }

  /** What the page looks at, while it shows a map. */
  get sceneRequest(): SceneRequest | undefined {
    return this.#sceneRequest;
  }

  /** The realm whose maps the page looks at, if it has named one. */
  get realm(): string | undefined {
    return this.#realm;
  }

  /** Whether the page can take a large frame now. */
  get hasRoom(): boolean {
    return !this.isBehind && this.#link.queuedBytes() < UNSENT_BYTES_MAX;
  }

  get isBehind(): boolean {
    return this.#sent - this.#seen >= UNSEEN_MAX;
  }

  /** `body` is JSON of a `LookBody`, made once for all pages. */
  look(o: {
    readonly facts: WorldFacts;
    readonly body: string;
    readonly happenings: readonly Happening[];
    readonly crowd: CrowdView;
    /** JSON of `Land`, or nothing. */
    readonly land: string;
  }): void {
    if (this.isBehind) return;
    if (this.#facts !== o.facts) this.#link.sendText(JSON.stringify(o.facts));
    this.#facts = o.facts;
    this.#sent += 1;
    const news = o.happenings.filter(({ number }) => number > this.#lastHappening);
    this.#lastHappening = news.at(-1)?.number ?? this.#lastHappening;
    const head = `{"kind":"look","number":${this.#sent},"happenings":${JSON.stringify(news)}`;
    this.#link.sendText(`${head},"body":${o.body}}`);
    if (this.#land !== o.land) this.#link.sendText(o.land);
    this.#land = o.land;
    const { version, frames } = o.crowd.since(this.#crowdVersion);
    this.#crowdVersion = version;
    for (const frame of frames) this.#link.sendBinary(frame);
  }

  /** What is worth nothing later: dropped while the page is behind. */
  offer(message: string | Uint8Array): void {
    if (this.isBehind || this.#facts === undefined) return;
    if (typeof message === 'string') this.#link.sendText(message);
    else this.#link.sendBinary(message);
  }

  /** Ends the link for what no page of ours says. */
  said(text: string): void {
    try {
      const { seen, near, who, find, map, realm, hidesMap } = fromPage.parse(JSON.parse(text), 'message');
      if (seen !== null) this.#seen = Math.max(this.#seen, Math.min(seen, this.#sent));
      if (realm !== null) this.#realm = realm;
      if (near !== null) this.#near = near;
      if (map !== null || hidesMap === true) this.#sceneRequest = map ?? undefined;
      if (find !== null) void this.#ask({ find });
      else if (who !== null) void this.#ask({ who });
    } catch (cause) {
      if (!(cause instanceof InvalidInputError || cause instanceof SyntaxError)) throw cause;
      this.#link.close(BAD_MESSAGE_CODE, 'a page says {"seen":NUMBER} or {"near":PLAYER}');
    }
  }

  /** One at a time: whoever asks more does not get more. */
  async #ask(question: Question): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    try {
      this.#link.sendText(JSON.stringify(await this.#answer(question)));
    } finally {
      this.#isAsking = false;
    }
  }
}

/** Players who left are remembered for so many versions: pages that are older get everybody again. */
const GONE_FOR_VERSIONS = 240;

interface Known {
  readonly dot: Dot;
  readonly changedIn: number;
  /** The place in the topology of the region or zone that reported the player last. */
  readonly log: number | undefined;
}

export interface News {
  /** To be handed in when more is asked for. */
  readonly version: number;
  /** In this order; none where nothing has changed. */
  readonly frames: readonly Uint8Array[];
}

/**
 * Where each player is, and what has changed since a page was updated: every page remembers the version that it has. A region whose
 * primary does not answer keeps those that it reported last. Bounded by who is in the world.
 */
export class CrowdView {
  readonly #known = new Map<number, Known>();
  #version = 1;
  /** Who left in this version or before is not remembered. */
  #forgottenIn = 1;

  /** Takes all players who stand in these regions' own logs now, and in these zones. */
  notify(regions: readonly number[], dots: readonly Dot[], zones: readonly ZoneCrowd[] = []): void {
    const logs = new Set([...regions, ...zones.map(({ at }) => at)]);
    if (logs.size === 0) return;
    this.#version += 1;
    const here = new Set<number>();
    const take = (dot: Dot, log: number | undefined): void => {
      const known = this.#known.get(dot.player);
      here.add(dot.player);
      if (known?.log !== log || !isSame(known?.dot, dot)) this.#set(dot, log);
    };
    for (const dot of dots) take(dot, dot.region);
    for (const zone of zones) for (const dot of zone.dots) take(dot, zone.at);
    for (const [player, { dot, changedIn, log }] of this.#known) {
      if (log === undefined) {
        if (changedIn + GONE_FOR_VERSIONS < this.#version) this.#forget(player, changedIn);
      } else if (logs.has(log) && !here.has(player)) {
        this.#set({ ...dot, region: undefined, walks: false }, undefined);
      }
    }
  }

  /** What changed after that version; everybody for 0. */
  since(version: number): News {
    const isWhole = version < this.#forgottenIn;
    const dots: Dot[] = [];
    for (const { dot, changedIn } of this.#known.values()) {
      if (isWhole ? dot.region !== undefined : changedIn > version) dots.push(dot);
    }
    const frames: Uint8Array[] = [];
    for (let from = 0; from < dots.length || (isWhole && from === 0); from += CROWD_DOTS_MAX) {
      frames.push(encodeCrowd({ isWhole: isWhole && from === 0, dots: dots.slice(from, from + CROWD_DOTS_MAX) }));
    }
    return { version: this.#version, frames };
  }

  #set(dot: Dot, log: number | undefined): void {
    this.#known.set(dot.player, { dot, changedIn: this.#version, log });
  }

  #forget(player: number, changedIn: number): void {
    this.#known.delete(player);
    this.#forgottenIn = Math.max(this.#forgottenIn, changedIn);
  }
}

function isSame(one: Dot | undefined, other: Dot): boolean {
  return (
    one !== undefined &&
    one.north === other.north &&
    one.east === other.east &&
    one.region === other.region &&
    one.walks === other.walks
  );
}
